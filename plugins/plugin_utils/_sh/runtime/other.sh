# shellcheck shell=sh disable=SC2034 # the scripts read what these functions set
# A runtime that has no file of its own, or that is not known. Each file here has these same functions, and the
# controller sends the one that KR_ARG_RUNTIME names. A function fails if its runtime cannot do that.

# The daemon. Whether it answers at KR_ARG_SOCKET, or, without a client, runs as KR_ARG_UNIT.
kr_rt_answers() { kr_runtime_active; }
# Whether the part that the kubelet talks to is loaded, too.
kr_rt_serves_kubelet() { :; }
# Before it is started: clears what systemd remembers of the units that it needs.
kr_rt_before_start() { :; }

# Containers. Into KR_CLIENT the program that lists and stops them; the next two functions need it.
kr_rt_find_client() { kr_cri_answers && KR_CLIENT=crictl; }
# kr_rt_running NAME: IDs of the running containers of that name in kube-system.
kr_rt_running() { kr_cri_running "$1"; }
# kr_rt_stop ID: TERM, and KILL after 30 s.
kr_rt_stop() { kr_cri_stop "$1"; }
# IDs of all containers and sandboxes, running or not.
kr_rt_containers() { kr_cri_containers; }
# kr_rt_start IMAGE NAME: a container of our own, in the background, without a network.
kr_rt_start() { false; }
# kr_rt_runs NAME: whether that one is running.
kr_rt_runs() { false; }
# kr_rt_run IMAGE NAME PROGRAM ARGUMENT: the same until it exits, with its output and exit code.
kr_rt_run() { false; }
# kr_rt_discard NAME: removes it, if it is there.
kr_rt_discard() { :; }

# Images. Their names.
kr_rt_images() { kr_cri_images; }
# Those of the containers in kube-system, and those of all containers.
kr_rt_system_images() { false; }
kr_rt_used_images() { false; }
# kr_rt_has IMAGE
kr_rt_has() { kr_rt_images | grep -qxF -e "$1"; }
# kr_rt_id IMAGE: the digest of its configuration, which covers all layers, however the image was obtained.
kr_rt_id() { false; }
# kr_rt_names IMAGE ID: all its names.
kr_rt_names() { false; }
# kr_rt_export IMAGE FILE, kr_rt_import FILE: without a time limit, for kr_bulk.
kr_rt_export() { false; }
kr_rt_import() { false; }
# kr_rt_pull IMAGE: from its registry.
kr_rt_pull() { kr_cri_pull "$1"; }
# kr_rt_tag IMAGE NAME
kr_rt_tag() { false; }
# kr_rt_extract IMAGE DIRECTORY COMMAND: runs it while the directory has the image's usr/local/bin and usr/bin.
kr_rt_extract() { false; }
# kr_rt_users IMAGE ID: its containers, which keep its layers, into KR_USERS; those of Kubernetes or our own into
# KR_OWN_USERS; those that run into KR_BUSY_USERS.
kr_rt_users() { false; }
# Removes those of KR_USERS that keep an image from being removed, and prints them. Fails if none has to be.
kr_rt_remove_users() { false; }
# kr_rt_remove IMAGE ID: with its layers. Needs KR_USERS.
kr_rt_remove() { false; }
# kr_rt_keep IMAGE: the kubelet's garbage collection is to leave it for good, if that can be had without a container.
kr_rt_keep() { :; }
# kr_rt_pin IMAGE: the same until kr_rt_unpin IMAGE, which leaves the pins of others.
kr_rt_pin() { false; }
kr_rt_unpin() { :; }
