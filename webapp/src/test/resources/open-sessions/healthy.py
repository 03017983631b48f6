"""healthy.py URL: keeps sessions waiting on a healthy server, and prints which of them survive."""
import io
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import psycopg2

WAIT_SECONDS = 25


def long_statement(cursor):
    cursor.execute("SELECT pg_sleep(%s)", (WAIT_SECONDS,))


def listen(cursor):
    cursor.execute("LISTEN news")
    time.sleep(WAIT_SECONDS)
    cursor.execute("NOTIFY news")
    assert cursor.connection.notifies


def slow_reader(cursor):
    resume = time.monotonic() + WAIT_SECONDS

    class Reader:
        def write(self, _):
            time.sleep(max(0, resume - time.monotonic()))

    cursor.copy_expert("COPY (SELECT repeat('x', 100000) FROM generate_series(1, 400)) TO STDOUT", Reader())


def blocked_copy(cursor):
    """The server stops reading at the first row, so its TCP window closes."""
    rows = f"{WAIT_SECONDS}\tx\n" + f"0\t{'x' * 100000}\n" * 400
    cursor.copy_expert("COPY slow_table FROM STDIN", io.StringIO(rows))


def outcome(session):
    connection = psycopg2.connect(sys.argv[1])
    connection.autocommit = True
    start = time.monotonic()
    try:
        session(connection.cursor())
        return f"{session.__name__} survived"
    except psycopg2.Error as failure:
        print(failure, file=sys.stderr)
        return f"{session.__name__} ended after {time.monotonic() - start:.1f} s"


print(", ".join(ThreadPoolExecutor().map(outcome, (long_statement, listen, slow_reader, blocked_copy))))
