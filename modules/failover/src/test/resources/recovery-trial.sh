#!/usr/bin/env bash
# recovery-trial.sh SCENARIO PORT PORT: runs rejoin.sh from this directory on primary a, which standby b replaces. Both
# have the default wal_keep_size. Run it as a non-root user. PG_BIN selects the PostgreSQL version.
set -Eeuo pipefail
scenario=$1 a=$2 b=$3
here=$(cd "$(dirname "$0")" && pwd)
bin=${PG_BIN:-$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)}
export FAILOVER_REJOIN_CONF=$here/rejoin.conf LC_ALL=C PGUSER=postgres PGHOST=127.0.0.1 PGDATABASE=postgres
cd "$here"

sql() { "$bin/psql" -XAtq -v ON_ERROR_STOP=1 -p "$1" <<<"$2"; }
control() { "$bin/pg_ctl" -D "$here/disk/$1" -l "$1.log" -o "-p ${!1}" -s -w "${@:2}"; }
rejoin() { ./rejoin.sh a 127.0.0.1 "$b" --require "$1" >output 2>&1; }
refuses() { ! rejoin "$1" && grep -q "$2" output; }
await() { # PORT CONDITION
  local i
  for ((i = 0; i < 600; i++)); do
    [ "$(sql "$1" "select $2" 2>&1)" != t ] || return 0
    sleep 0.1
  done
  return 1
}
replicated() { await "$2" "pg_last_wal_replay_lsn() >= '$(sql "$1" 'select pg_current_wal_flush_lsn()')'"; }
promote() { sql "$b" 'select pg_promote()' >/dev/null; }
follows() { sql "$b" 'insert into orders values (0)' && replicated "$b" "$a"; }
quiesce() { sql "$a" "alter system set synchronous_standby_names = '\"failover-dashboard: nobody, term 2\"'"; }
clean_up() {
  grep -v ^rejoin-report output || true
  chmod 755 disk
  for node in a b; do control $node -m immediate stop || true; done
  rm -rf "$(getent passwd "$(id -un)" | cut -d : -f 6)/.rejoin-$(cksum <<<"$here/disk/a" | cut -d ' ' -f 1)"{,.*}
}
trap clean_up EXIT
trap 'echo "failed in line $LINENO"' ERR

"$bin/initdb" -D disk/a -U postgres --auth=trust --no-sync --wal-segsize=1 --waldir="$here/disk/wal" >/dev/null
printf '%s\n' "listen_addresses = '127.0.0.1'" "unix_socket_directories = ''" fsync=off shared_buffers=16MB \
  "wal_log_hints = $([ "$scenario" = default_retention ] && echo on || echo off)" >>disk/a/postgresql.conf
printf '%s\n' "DATA='$here/disk/a'" "BIN='$bin'" REPLICATION=user=postgres REWIND=user=postgres "SAVE_DIRECTORY='$here/saved'" \
  COPY_OPTIONS=--no-sync "START='$bin/pg_ctl -D $here/disk/a -o -p$a -l $here/a.log -s -w start'" >rejoin.conf
control a start
"$bin/pg_basebackup" -p "$a" -D disk/b -c fast -R --no-sync
control b start
sql "$a" 'create table orders as select generate_series(1, 80000) id'
replicated "$a" "$b"

clean_stop() {
  refuses clean-stop 'no switchover has stopped writes'
  sql "$a" "select pg_create_physical_replication_slot('unused', true)" >/dev/null
  quiesce
  rejoin clean-stop &
  await "$b" 'count(*) = 0 from pg_stat_wal_receiver'
  promote
  wait $!
  rejoin save-diverged
  grep -q 'needs no rewind' output
  follows
  await "$a" 'count(*) = 0 from pg_replication_slots'
  control a -m immediate stop
  rejoin save-diverged # a standby that has not diverged needs no copy either
  follows
  [ ! -e disk/a.old ]
}

abandoned_stop() {
  quiesce
  rejoin clean-stop &
  await "$b" 'count(*) = 0 from pg_stat_wal_receiver'
  control b -m immediate stop
  ! wait $! || false
  await "$a" "not pg_is_in_recovery() and current_setting('synchronous_standby_names') <> '' and current_setting('wal_keep_size') = '0'"
}

prepared_stop() {
  refuses prepared-stop 'did not request the stop' </dev/null
  refuses prepared-stop 'no switchover has stopped writes' <<<stop
  mkfifo requests
  exec 6<>requests
  : >output
  rejoin prepared-stop <requests 6>&- &
  until grep -q 'ready to stop' output; do kill -0 $!; sleep 0.1; done
  sql "$a" 'insert into orders values (0)'
  quiesce
  echo stop >&6
  await "$b" 'count(*) = 0 from pg_stat_wal_receiver'
  echo cancel >&6
  SECONDS=0
  ! wait $! || false
  ((SECONDS < 25)) # without the request, the script would wait 30 s for the promotion
  await "$b" "status = 'streaming' from pg_stat_wal_receiver"
  rejoin prepared-stop <<<stop &
  await "$b" 'count(*) = 0 from pg_stat_wal_receiver'
  promote
  wait $!
  rejoin save-diverged
  grep -q 'needs no rewind' output
  follows
}

default_retention() {
  sql "$b" "select pg_create_physical_replication_slot('a', true)" >/dev/null
  promote
  sql "$a" 'insert into orders select generate_series(1, 40000)'
  rejoin save-diverged
  follows
  [ ! -e disk/a.old ]
  await "$a" "current_setting('wal_keep_size') = '0'"
}

stop_first() {
  promote
  echo REPLICATION=user=unknown >>rejoin.conf
  refuses save-diverged 'Nothing was changed'
  control a status >/dev/null
  refuses stop-first 'The server was stopped'
  ! control a status >/dev/null || false
}

rebuild() { rejoin base-backup && grep -q "$1" output && follows && [ "$(readlink disk/a/pg_wal)" = "$here/disk/wal" ]; }

rebuilds() {
  promote
  sql "$a" "alter system set work_mem = '5MB'"
  control a stop
  head -c 8192 /dev/urandom >disk/a/global/pg_control
  refuses save-diverged 'is damaged. Rebuild'
  rebuild 'is damaged'
  [ -d disk/a.old/base ]

  chmod 555 disk # like mount points, the directories cannot be renamed
  mkdir disk/{a,wal}/lost+found
  rebuild 'a/.rejoin-new'
  control a stop
  echo 12 >disk/a/PG_VERSION
  rebuild 'belongs to PostgreSQL 12'
  await "$a" "current_setting('work_mem') = '5MB'"

  control a stop
  find disk/a -mindepth 1 ! -name lost+found -delete
  refuses base-backup "not empty: $here/disk/wal"
  find disk/wal -mindepth 1 ! -name lost+found -delete
  rebuild 'is empty'

  control a stop
  find disk/{a,wal} -mindepth 1 -delete
  "$bin/initdb" -D disk/a -U postgres --auth=trust --no-sync --waldir="$here/disk/wal" >/dev/null
  cp disk/{b,a}/postgresql.conf
  mkdir disk/a/base/16384
  refuses base-backup 'has system identifier'
  rmdir disk/a/base/16384
  rebuild 'newly initialized'
}

"$scenario"
