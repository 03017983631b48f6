#!/usr/bin/env bash
# The first process of a database host. It starts sshd and PostgreSQL, and keeps running while a rejoin stops the server.
# The first start creates a cluster, or copies the one on the host PRIMARY.
set -euo pipefail
configuration=/etc/postgresql/17/main data=/var/lib/postgresql/17/main log=/var/log/postgresql/postgresql-17-main.log
cd /

as_postgres() { runuser -u postgres -- "$@"; }

create_server() {
  rm -rf "$configuration" "$data" # an interrupted first start may have left them
  pg_createcluster 17 main -o listen_addresses='*' -o cluster_name="$HOSTNAME" -o wal_keep_size=1GB -- --data-checksums
  printf 'host %s all all scram-sha-256\n' all replication >>"$configuration/pg_hba.conf"
  install -m 600 -o postgres /dev/stdin ~postgres/.pgpass <<<'*:*:*:replicator:development'
  if [ -n "${PRIMARY-}" ]; then
    rm -r "$data"
    as_postgres pg_basebackup -h "$PRIMARY" -U replicator -D "$data" --checkpoint fast --write-recovery-conf
  else
    pg_ctlcluster 17 main start
    as_postgres psql -v ON_ERROR_STOP=1 -c "CREATE USER replicator REPLICATION PASSWORD 'development'" \
      -c "CREATE USER app PASSWORD 'development'" -c 'CREATE DATABASE app OWNER app'
    pg_ctlcluster 17 main stop
  fi
}

# The service "setup" runs as user 10001, and logs in to every host as root.
authorize_setup() {
  if [ ! -e /shared/key.pub ]; then
    ssh-keygen -q -t ed25519 -N '' -f /shared/key
    chown -R 10001 /shared
  fi
  install -D -m 600 /shared/key.pub /root/.ssh/authorized_keys
}

trap 'pg_ctlcluster 17 main stop --mode fast || true; exit' TERM
install -d /run/sshd
install -d -o postgres -g postgres /run/postgresql
if [ ! -e /etc/postgresql/created ]; then
  create_server
  touch /etc/postgresql/created
fi
authorize_setup
ssh-keygen -A
pg_ctlcluster 17 main start || echo 'PostgreSQL did not start. Failover Dashboard can still rejoin this node.'
/usr/sbin/sshd
tail -F "$log" &
wait
