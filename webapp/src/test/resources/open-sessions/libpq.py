"""Runs the sessions of HikariSessions.java with libpq. The arguments and the output are the same."""
import os
import sys
import threading
import time

import psycopg2

url, statement, wake_file = sys.argv[1:]


def report(mode, result):
    os.write(1, f"{mode} {result} {time.time_ns() // 1_000_000}\n".encode())


def run(mode):
    while True:
        try:
            connection = psycopg2.connect(url)
            connection.autocommit = True
            cursor = connection.cursor()
            while True:
                cursor.execute(statement)
                report(mode, cursor.fetchone()[0])
                while mode != "busy" and not os.path.exists(wake_file):
                    if mode == "statement":
                        cursor.execute("SELECT pg_sleep(3600)")
                    time.sleep(0.1)
                time.sleep(0.5)
        except psycopg2.Error as failure:
            print(failure, file=sys.stderr)
            report(mode, "error")
            time.sleep(0.5)


for session in ("idle", "statement", "busy"):
    threading.Thread(target=run, args=(session,)).start()
