#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static void stop(int sig) { _exit(sig == SIGTERM || sig == SIGINT ? 0 : 1); }

/* The first process of a pod sandbox: lives until it is told to go, and leaves no zombies. */
int main(int count, char **arguments) {
    /* kubeadm's check before an upgrade runs "pause -v" as a Job, which has to end. */
    if (count > 1 && strcmp(arguments[1], "-v") == 0) {
        puts("pause of the lab");
        return 0;
    }
    signal(SIGTERM, stop);
    signal(SIGINT, stop);
    signal(SIGCHLD, SIG_IGN);
    for (;;)
        pause();
}
