"""Uses the node through psycopg as applications do. Ends with an error if an answer is wrong."""

import asyncio
import datetime
import sys

import psycopg
from psycopg.types.json import Jsonb

PICTURE = bytes(range(256))
CREATED = datetime.datetime(2026, 1, 2, 3, 4, 5, tzinfo=datetime.timezone.utc)


def equal(found, expected):
    if found != expected:
        raise AssertionError(f"found {found!r} instead of {expected!r}")


def types(connection):
    for binary in (False, True):
        with connection.cursor(binary=binary) as cursor:
            cursor.execute("DELETE FROM item")
            cursor.execute(
                "INSERT INTO item (id, name, price, available, created, picture, properties)"
                " VALUES (%s, %s, %s, %s, %s, %s, %s)",
                (1, "it's 100 %", 2.5, True, CREATED, PICTURE, Jsonb({"a": [1, None]})),
            )
            cursor.execute("SELECT * FROM item WHERE id = %s", (1,))
            equal(cursor.fetchone(), (1, "it's 100 %", 2.5, True, CREATED, PICTURE, {"a": [1, None]}))
            cursor.execute("SELECT count(*), max(price), 'a' || max(name) FROM item WHERE available")
            equal(cursor.fetchone(), (1, 2.5, "ait's 100 %"))
    connection.commit()


def transactions(connection, other):
    connection.execute("SELECT count(*) FROM item")  # begins a transaction that only reads
    other.execute("INSERT INTO item (id, name) VALUES (2, 'written meanwhile')")
    other.commit()
    connection.execute("UPDATE item SET name = 'changed' WHERE id = 2")
    connection.rollback()
    equal(connection.execute("SELECT name FROM item WHERE id = 2").fetchone(), ("written meanwhile",))
    connection.commit()

    with connection.transaction():
        connection.execute("INSERT INTO item (id, name) VALUES (3, 'kept')")
        try:
            with connection.transaction():
                connection.execute("INSERT INTO item (id, name) VALUES (3, 'twice')")
        except psycopg.errors.UniqueViolation:
            pass
        else:
            raise AssertionError("a key was inserted twice")
    equal(connection.execute("SELECT name FROM item WHERE id = 3").fetchone(), ("kept",))
    connection.commit()


def many_rows(connection):
    with connection.cursor() as cursor:
        cursor.executemany("INSERT INTO item (id, name) VALUES (%s, %s)", [(i, str(i)) for i in range(100, 1100)])
        cursor.execute("SELECT id FROM item WHERE id = ANY(%s) ORDER BY id", ([1000, 100, 5],))
        equal(cursor.fetchall(), [(100,), (1000,)])
        with cursor.copy("COPY item (id, name, price) FROM STDIN") as copy:
            for i in range(2000, 12000):
                copy.write_row((i, f"tab\tline\nback\\slash {i}", None if i % 2 else i / 2))
        with cursor.copy("COPY (SELECT id, name, price FROM item WHERE id >= 2000 ORDER BY id) TO STDOUT") as copy:
            copy.set_types(["int8", "text", "float8"])
            rows = list(copy.rows())
        equal(len(rows), 10000)
        equal(rows[1], (2001, "tab\tline\nback\\slash 2001", None))
    connection.commit()


def errors(connection):
    for sql, state in (
        ("SELEKT 1", "42601"),
        ("SELECT * FROM nothing", "42P01"),
        ("SELECT nothing FROM item", "42703"),
        ("CREATE TABLE other (id INT)", "0A000"),
    ):
        try:
            connection.execute(sql)
        except psycopg.Error as e:
            equal((sql, e.sqlstate), (sql, state))
        else:
            raise AssertionError(f"{sql} did not fail")
        connection.rollback()


async def live_query(settings):
    query = "SELECT id, name FROM item WHERE id < 10"
    listener = await psycopg.AsyncConnection.connect(settings, autocommit=True)
    writer = await psycopg.AsyncConnection.connect(settings, autocommit=True)
    async with listener, writer:
        await listener.execute(f'LISTEN "{query}"')
        await writer.execute("INSERT INTO item (id, name) VALUES (4, 'live')")
        async for notification in listener.notifies(timeout=10, stop_after=1):
            equal(notification.channel, query)
            equal("live" in notification.payload, True)
            return
    raise AssertionError("no notification within 10 s")


def main(settings):
    with psycopg.connect(settings) as connection, psycopg.connect(settings) as other:
        types(connection)
        transactions(connection, other)
        many_rows(connection)
        errors(connection)
    asyncio.run(live_query(settings))
    print(f"psycopg {psycopg.__version__}: all answers are right")


main(sys.argv[1])
