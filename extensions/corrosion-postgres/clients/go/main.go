// Uses the node through pgx as applications do. Ends with an error if an answer is wrong.
package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"reflect"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	_ "github.com/lib/pq"
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func equal(found, expected any) {
	if !reflect.DeepEqual(found, expected) {
		panic(fmt.Sprintf("found %#v instead of %#v", found, expected))
	}
}

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	conn, err := pgx.Connect(ctx, os.Args[1])
	check(err)
	defer conn.Close(ctx)

	_, err = conn.Exec(ctx, "DELETE FROM item")
	check(err)
	created := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	tag, err := conn.Exec(ctx,
		"INSERT INTO item (id, name, price, available, created, picture) VALUES ($1, $2, $3, $4, $5, $6)",
		1, "milk", 2.5, true, created, []byte{0, 1, 255})
	check(err)
	equal(tag.RowsAffected(), int64(1))

	var (
		name      string
		price     float64
		available bool
		at        time.Time
		picture   []byte
	)
	check(conn.QueryRow(ctx, "SELECT name, price, available, created, picture FROM item WHERE id = $1", 1).
		Scan(&name, &price, &available, &at, &picture))
	equal([]any{name, price, available, at.UTC(), picture}, []any{"milk", 2.5, true, created, []byte{0, 1, 255}})

	rows := make([][]any, 10000)
	for i := range rows {
		rows[i] = []any{int64(i + 100), fmt.Sprint("row ", i), float64(i) / 4}
	}
	copied, err := conn.CopyFrom(ctx, pgx.Identifier{"item"}, []string{"id", "name", "price"}, pgx.CopyFromRows(rows))
	check(err)
	equal(copied, int64(10000))

	batch := &pgx.Batch{}
	for i := range 10 {
		batch.Queue("SELECT name FROM item WHERE id = $1", i+100)
	}
	results := conn.SendBatch(ctx, batch)
	for i := range 10 {
		check(results.QueryRow().Scan(&name))
		equal(name, fmt.Sprint("row ", i))
	}
	check(results.Close())

	tx, err := conn.Begin(ctx)
	check(err)
	_, err = tx.Exec(ctx, "INSERT INTO item (id, name) VALUES (100, 'twice')")
	var failure *pgconn.PgError
	if !errors.As(err, &failure) || failure.Code != "23505" {
		panic(fmt.Sprint("inserted a key twice: ", err))
	}
	check(tx.Rollback(ctx))

	query := "SELECT id, name FROM item WHERE id < 10"
	_, err = conn.Exec(ctx, "LISTEN "+pgx.Identifier{query}.Sanitize())
	check(err)
	other, err := pgx.Connect(ctx, os.Args[1])
	check(err)
	defer other.Close(ctx)
	_, err = other.Exec(ctx, "INSERT INTO item (id, name) VALUES (2, 'live')")
	check(err)
	notification, err := conn.WaitForNotification(ctx)
	check(err)
	equal(notification.Channel, query)
	equal(strings.Contains(notification.Payload, "live"), true)
	fmt.Println("pgx: all answers are right")

	dashboard(os.Args[1], created)
	fmt.Println("pq: all answers are right")
}

// Sends the queries of a dashboard of Grafana: a table, and a time series with the macros $__timeGroup and $__timeFilter.
func dashboard(url string, created time.Time) {
	db, err := sql.Open("postgres", url+"?sslmode=disable")
	check(err)
	defer db.Close()

	var (
		version int
		name    string
		price   float64
		at      time.Time
		minute  float64
	)
	check(db.QueryRow("SHOW server_version_num").Scan(&version))
	check(db.QueryRow(`SELECT name, price, created AS "time" FROM item WHERE id = 1 LIMIT 50`).Scan(&name, &price, &at))
	equal([]any{name, price, at.UTC()}, []any{"milk", 2.5, created})
	check(db.QueryRow(`SELECT floor(extract(epoch from "created")/60)*60 AS "time", avg(price) AS "value", name AS metric FROM item
		WHERE "created" BETWEEN '2026-01-01T00:00:00Z' AND '2026-01-03T00:00:00Z' GROUP BY 1, 3 ORDER BY 1`).Scan(&minute, &price, &name))
	equal([]any{minute, price, name}, []any{float64(created.Truncate(time.Minute).Unix()), 2.5, "milk"})
}
