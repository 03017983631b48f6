#!/usr/bin/env bash
# docker-entrypoint.sh postgres ARGUMENT...: initializes and starts a server like the postgres image does.
set -euo pipefail
export PGUSER=${POSTGRES_USER-postgres} PGDATABASE=postgres
if [ ! -s "$PGDATA/PG_VERSION" ]; then
  initdb --username "$PGUSER" --pwfile <(echo "$POSTGRES_PASSWORD") "$PGDATA"
  echo "host all all all scram-sha-256" >>"$PGDATA/pg_hba.conf"
  pg_ctl --wait -o "-c listen_addresses=''" start
  [ -z "${POSTGRES_DB-}" ] || createdb "$POSTGRES_DB"
  pg_ctl --wait --mode fast stop
fi
exec "$@" -c listen_addresses='*'
