// The web tier of the lab's site. It takes orders into the PostgreSQL that the variables PGHOST, PGUSER and so on name.
package main

import (
	"context"
	"database/sql"
	"fmt"
	"log"
	"net/http"
	"os/signal"
	"syscall"
	"time"

	_ "github.com/lib/pq"
)

const patience = 5 * time.Second

// execute runs a statement, and answers with the text only after the database has confirmed it.
func execute(db *sql.DB, w http.ResponseWriter, text, statement string, arguments ...any) {
	limit, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	_, err := db.ExecContext(limit, statement, arguments...)
	if err == nil {
		// PostgreSQL reports success for a commit that was cancelled while it waited for the replica.
		err = limit.Err()
	}
	if err != nil {
		log.Printf("ERROR: database: %v", err)
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, text)
}

func main() {
	db, err := sql.Open("postgres", "connect_timeout=3")
	if err != nil {
		log.Fatal(err)
	}
	db.SetConnMaxLifetime(30 * time.Second) // a connection to a node that has lost its power never ends by itself
	http.HandleFunc("GET /{$}", func(w http.ResponseWriter, _ *http.Request) {
		execute(db, w, "open", "SELECT FROM orders LIMIT 1")
	})
	http.HandleFunc("PUT /orders/{id}", func(w http.ResponseWriter, r *http.Request) {
		execute(db, w, r.PathValue("id"), "INSERT INTO orders (id) VALUES ($1)", r.PathValue("id"))
	})
	ended, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	go func() { log.Fatal(http.ListenAndServe(":8080", nil)) }()
	log.Print("listening on :8080")
	<-ended.Done()
	time.Sleep(3 * time.Second) // until the Service no longer sends requests here
}
