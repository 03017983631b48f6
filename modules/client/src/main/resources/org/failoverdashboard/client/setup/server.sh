# shellcheck shell=bash
# Finds the PostgreSQL server on PORT, running or not. `failover setup` sends this to a host, followed by inspect.sh or
# configure.sh, and runs it as root.
set -euo pipefail
export LC_ALL=C PATH=$PATH:/usr/sbin:/sbin
cd /
settings=/etc/failover-host/${PORT:?}.conf

die() { echo "$*" >&2; exit 1; }
as_owner() { runuser -u "$owner" -- "$@"; }
is_running() { as_owner "$bin/pg_ctl" -D "$data" status >/dev/null 2>&1; }
configured() { as_owner "$bin/postgres" -D "$data" -c "config_file=$config" -C "$1" 2>/dev/null || true; }

# saved NAME [FILE]: prints a setting of the host script.
# shellcheck disable=SC2016 # expanded by the inner shell
saved() { [ ! -e "${2:-$settings}" ] || as_owner bash -c '. "$2"; echo "${!1-}"' - "$1" "${2:-$settings}"; }

# Runs standard input. Some statements hold passwords, and a repair must work while commits are blocked.
sql() {
  as_owner env PGCONNECT_TIMEOUT=5 PGCLIENTENCODING=UTF8 PGOPTIONS='-c log_statement=none -c log_min_error_statement=panic
    -c log_min_duration_statement=-1 -c synchronous_commit=local -c lock_timeout=5s -c client_min_messages=error -c search_path=pg_catalog' \
    "$bin/psql" -w -XAtq -F $'\t' -v ON_ERROR_STOP=1 -v VERBOSITY=terse -h "$(sed -n 5p "$data/postmaster.pid")" -p "$PORT" -d postgres "$@"
}

find_debian_server() {
  local version name
  read -r version name owner < <(pg_lsclusters -h 2>/dev/null | awk -v port="$PORT" '$3 == port { print $1, $2, $5 }') || return
  cluster=$version/$name bin=/usr/lib/postgresql/$version/bin config=/etc/postgresql/$version/$name/postgresql.conf
  data=$(pg_conftool -s "$version" "$name" show data_directory)
  [ -d "$data" ] || die "The data directory $data does not exist. Create it for the user postgres."
  [ "$(systemctl show -p LoadState "postgresql@$version-$name" 2>/dev/null)" != LoadState=loaded ] || unit=postgresql@$version-$name
}

find_other_server() {
  local pid name
  owner=postgres
  id "$owner" >/dev/null 2>&1 || die 'PostgreSQL is not installed. Install the major version of the primary.'
  data=$(saved DATA) bin=$(saved BIN)
  for pid in $(pgrep -u "$owner" -x 'postgres|postmaster'); do
    [ "$(sed -n '1p;4p' "/proc/$pid/cwd/postmaster.pid" 2>/dev/null)" = "$pid"$'\n'"$PORT" ] || continue
    data=$(readlink "/proc/$pid/cwd") bin=$(dirname "$(readlink "/proc/$pid/exe")")
  done
  if [ -z "$data" ] && [ "$PORT" = 5432 ]; then
    data=$(find /var/lib/pgsql -maxdepth 2 -name data 2>/dev/null | sort -V | tail -n 1) || true
    bin=/usr/pgsql-$(basename "${data%/*}")/bin
    [ -d "$bin" ] || bin=/usr/bin
  fi
  [ -d "$data" ] || die "No PostgreSQL server uses port $PORT. Start it, or give its port as HOST:PORT."
  config=$data/postgresql.conf
  for name in "postgresql-$(major_version)" postgresql; do
    [ ! "$(systemctl show -p Environment "$name" 2>/dev/null | sed -nE 's/.*[= ]"?PGDATA=([^" ]*).*/\1/p')" -ef "$data" ] || unit=$name
  done
}

major_version() { as_owner "$bin/postgres" -V | sed -E 's/^[^0-9]*([0-9]+).*/\1/'; }
sshd_setting() { sshd -T -C "user=$owner,host=localhost,addr=127.0.0.1" 2>/dev/null | sed -n "s/^$1 //p" || true; }

[ "$(id -u)" = 0 ] || die 'Run this script as root.'
export cluster='' unit='' home
find_debian_server || find_other_server
home=$(getent passwd "$owner" | cut -d : -f 6)
