// The programs of the lab's shop. The first argument chooses one.
package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"
)

const (
	ledgerPath = "/data/ledger"
	lockPath   = "/data/db.pid"
	account    = "/var/run/secrets/kubernetes.io/serviceaccount"
	flushTime  = 2 * time.Second // a database that is killed sooner has not stopped cleanly
)

// database appends lines to its ledger: the time, its node, an ID of this process, a counter, and what happened.
// No lock keeps another machine out, so the ledger shows a second writer.
func database(ended context.Context) {
	// Like PostgreSQL, it replaces the lock file of a dead process, but not an empty one.
	if lock, err := os.Stat(lockPath); err == nil && lock.Size() == 0 {
		log.Fatalf("FATAL: lock file %q is empty", lockPath)
	}
	if err := os.WriteFile(lockPath, []byte("1\n"), 0o644); err != nil {
		log.Fatal(err)
	}
	ledger, err := os.OpenFile(ledgerPath, os.O_WRONLY|os.O_APPEND|os.O_CREATE|os.O_SYNC, 0o644)
	if err != nil {
		log.Fatal(err)
	}
	var mutex sync.Mutex
	writer, count := os.Getenv("NODE_NAME")+" "+rand.Text()[:8], 0
	write := func(what string) string {
		count++
		line := fmt.Sprintf("%d %s %d %s\n", time.Now().Unix(), writer, count, what)
		if _, err := ledger.WriteString(line); err != nil {
			log.Fatal(err)
		}
		return line
	}
	commit := func(what string) string {
		mutex.Lock()
		defer mutex.Unlock()
		return write(what)
	}
	commit("start")
	http.HandleFunc("POST /order", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, commit("order")) })
	http.HandleFunc("GET /ledger", func(w http.ResponseWriter, r *http.Request) { http.ServeFile(w, r, ledgerPath) })
	go serve()
	for {
		select {
		case <-time.After(time.Second):
			commit("tick")
		case <-ended.Done():
			mutex.Lock()
			time.Sleep(flushTime)
			write("stop")
			return
		}
	}
}

// agent asks the API server with the token of a Secret, and exits if that is rejected.
func agent(ended context.Context) {
	os.Setenv("SSL_CERT_FILE", account+"/ca.crt")
	client := http.Client{Timeout: 5 * time.Second}
	server := net.JoinHostPort(os.Getenv("KUBERNETES_SERVICE_HOST"), os.Getenv("KUBERNETES_SERVICE_PORT"))
	request, err := http.NewRequest(http.MethodGet, "https://"+server+"/api", nil)
	if err != nil {
		log.Fatal(err)
	}
	request.Header.Set("Authorization", "Bearer "+os.Getenv("TOKEN"))
	var ready sync.Once
	for {
		if answer, err := client.Do(request); err != nil {
			log.Print(err)
		} else if answer.Body.Close(); answer.StatusCode == http.StatusUnauthorized {
			log.Fatal("cannot reach the API server: Unauthorized")
		} else {
			ready.Do(func() { go serve() })
		}
		select {
		case <-time.After(5 * time.Second):
		case <-ended.Done():
			return
		}
	}
}

// serve answers with the name of the pod.
func serve() {
	http.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, os.Getenv("HOSTNAME")) })
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func main() {
	ended, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	switch os.Args[len(os.Args)-1] {
	case "database":
		database(ended)
	case "agent":
		agent(ended)
	case "mailer":
		go serve()
		<-ended.Done()
	case "report":
		log.Print("the report is written")
	default:
		log.Fatal("usage: shop database|agent|mailer|report")
	}
}
