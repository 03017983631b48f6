#!/usr/bin/env bash
# rewind-trial.sh SCENARIO PORT PORT PORT: runs rejoin.sh from this directory after standby b has replaced primary a.
# Server c is another standby, and all share a WAL archive. Run it as a non-root user. PG_BIN selects the version.
set -Eeuo pipefail
scenario=$1
declare -A ports=([a]=$2 [b]=$3 [c]=$4)
here=$(cd "$(dirname "$0")" && pwd)
bin=${PG_BIN:-$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)}
export LC_ALL=C PGUSER=postgres PGHOST=127.0.0.1 PGDATABASE=postgres
cd "$here"

sql() { "$bin/psql" -XAtq -v ON_ERROR_STOP=1 -p "${ports[$1]}" <<<"$2"; }
run() { sql "$@" >/dev/null; }
control() { "$bin/pg_ctl" -D "$here/$1" -l "$1.log" -s -w "${@:2}"; }
configure() { printf '%s\n' "${@:2}" >>"$1/postgresql.conf"; }
rejoin() { FAILOVER_REJOIN_CONF=$here/$1.conf setsid -w ./rejoin.sh "$1" 127.0.0.1 "${ports[b]}" "${@:2}" >output 2>&1; }
eventually() {
  local i
  for ((i = 0; i < 300; i++)); do ! "$@" || return 0; sleep 0.1; done
  return 1
}
holds() { [ "$(sql "$1" "select $2" 2>&1)" = t ]; }
is_stopped() { [ ! -e "$1/postmaster.pid" ]; }
replicated() { eventually holds "$2" "pg_last_wal_replay_lsn() >= '$(sql "$1" 'select pg_current_wal_flush_lsn()')'"; }
archived() { eventually holds "$1" "count(*) = 0 from pg_ls_archive_statusdir() where name like '%.ready'"; }
insert() { run "$1" "insert into orders select i, '$2' from generate_series(1, ${3:-1}) i"; }
next_segment() { insert "$1" "$2" && run "$1" 'select pg_switch_wal()'; }
promote() { replicated a b && run b 'select pg_promote()'; }
diverge() { promote && insert a abandoned; }
archive_is_clean() { ! grep -rl abandoned archive; }
waits() { ! rejoin a && tail -n 1 output | grep -q "$1" && ! grep 'base backup' output; }
follows() {
  local rows='select md5(string_agg(o::text, null order by id, note)) from orders o'
  insert b new
  eventually holds "$1" "($rows) = '$(sql b "$rows")'"
}
joins_without_copy() { rejoin "$@" && ! grep 'base backup' output && follows "$1"; }
add_standby() {
  "$bin/pg_basebackup" -p "${ports[a]}" -D "$1" -c fast -R --no-sync
  configure "$1" "port = ${ports[$1]}"
  control "$1" start
}
# Replaces a program with the script on standard input, for one call.
intercept() { # PROGRAM
  rm "bin/$1"
  { printf '#!/bin/bash\ncd %q\nln -sf %q bin\n' "$here" "$bin/$1"; cat; } >"bin/$1"
  chmod +x "bin/$1"
}
clean_up() {
  [ $? = 0 ] || { tail -n 5 ./?.log ./?/start.log; grep -v ^rejoin-report output; } || true
  for node in a b c; do
    control $node -m immediate stop 2>/dev/null || true
    rm -rf "$(getent passwd "$(id -un)" | cut -d : -f 6)/.rejoin-$(cksum <<<"$here/$node" | cut -d ' ' -f 1)"{,.*}
  done
}
trap clean_up EXIT
trap 'echo "failed in line $LINENO, called from ${BASH_LINENO[*]}"' ERR

mkdir archive bin
ln -s "$bin"/{postgres,pg_*} bin
"$bin/initdb" -D a -U postgres --auth=trust --no-sync --wal-segsize=1 --data-checksums >/dev/null
configure a "port = ${ports[a]}" "listen_addresses = '127.0.0.1'" "unix_socket_directories = ''" fsync=off shared_buffers=16MB \
  autovacuum=off wal_keep_size=64MB wal_retrieve_retry_interval=100ms archive_mode=on \
  "archive_command = '[ ! -e $here/offline ] && cp %p $here/archive/.%f && mv $here/archive/.%f $here/archive/%f'" \
  "restore_command = '[ ! -e $here/offline ] && cp $here/archive/%f %p'"
for node in a c; do
  printf '%s\n' "DATA='$here/$node'" "BIN='$here/bin'" REPLICATION=user=postgres "SAVE_DIRECTORY='$here/saved'" COPY_OPTIONS=--no-sync >$node.conf
done
control a start
run a 'create table orders (id int, note text); create role rewind login in role pg_checkpoint;
  grant execute on function pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean), pg_read_binary_file(text),
    pg_read_binary_file(text, bigint, bigint, boolean) to rewind'
add_standby b
insert a shared

# Only the server can archive, as with archive_library. Segments from both sides of the fork are pending.
shutdown_with_backlog() { # [ARGUMENT...]
  echo ARCHIVE_SECONDS=0 >>a.conf
  touch offline
  next_segment a pending
  diverge
  next_segment a abandoned
  insert a abandoned
  # An archiver that has failed sleeps until the shutdown wakes it.
  until failures=$(sql a 'table pg_stat_archiver') && sleep 2 && [ "$failures" = "$(sql a 'table pg_stat_archiver')" ]; do :; done
  rm offline
  joins_without_copy a "$@"
  archive_is_clean
  grep -q pending archive/00000001*
  grep -q abandoned saved/diverged-*/wal/*
}

unfenced_shutdown() { shutdown_with_backlog --require stop-first; }

archive_mode_always() {
  diverge
  control a -m immediate stop
  configure a archive_mode=always wal_keep_size=0
  joins_without_copy a
  for _ in 1 2; do next_segment b new; run b checkpoint; replicated b a; run a checkpoint; done
  archived a
  archive_is_clean
}

quiesce() { run a "alter system set synchronous_standby_names = '\"failover-dashboard: nobody, term 2\"'"; }

switchover() {
  quiesce
  rejoin a --require clean-stop &
  eventually is_stopped a
  run b 'select pg_promote()'
  wait $!
}

complete_switchover() {
  insert a 'last row'
  switchover
  grep -q 'last row' archive/00000001????????????????
  joins_without_copy a
}

switchover_with_broken_stream() {
  replicated a b
  run b "alter system set primary_conninfo = ''; select pg_reload_conf()"
  eventually holds a 'count(*) = 0 from pg_stat_replication'
  insert a abandoned
  switchover
  joins_without_copy a
  archive_is_clean
}

killed_during_shutdown() {
  diverge
  printf '%s\n' "'$bin/pg_ctl' -D '$here/a' -W stop" 'kill -KILL 0' >stop.sh
  echo "STOP='bash $here/stop.sh'" >>a.conf
  ! rejoin a || false
  eventually is_stopped a
  sed -i '$d' a.conf
  joins_without_copy a
  archive_is_clean
}

pollute_archive() {
  add_standby c
  insert a shared
  replicated a c
  control c stop
  diverge
  run a checkpoint
  next_segment a abandoned
  archived a
  archived b
  control a -m immediate stop
}

standby_before_fork() { pollute_archive; joins_without_copy c; }

replay_past_fork() {
  pollute_archive
  echo "primary_conninfo = 'host=127.0.0.1 port=${ports[b]}'" >>c/postgresql.auto.conf
  control c start
  eventually holds c "count(*) = 2 from orders where note = 'abandoned'"
}

standby_past_fork() {
  replay_past_fork
  run c checkpoint
  SECONDS=0
  joins_without_copy c
  ((SECONDS < 50)) # its WAL receiver would delay the shutdown for a minute
}

crashed_standby_past_fork() {
  replay_past_fork
  run c checkpoint
  control c -m immediate stop
  joins_without_copy c
}

# The control file does not show the replay, because no page was written.
standby_with_wal_past_fork() {
  replay_past_fork
  control c -m immediate stop
  joins_without_copy c
}

refused_logins() {
  diverge
  run b 'alter role rewind connection limit 0'
  waits 'too many connections'
  is_stopped a
  run b "alter role rewind connection limit -1; alter role rewind set statement_timeout = '1ms'"
  intercept pg_rewind <<<"psql -Xp ${ports[b]} -c 'alter role rewind nologin'; exec bin/pg_rewind \"\$@\""
  waits 'not permitted to log in'
  run b 'alter role rewind login'
  joins_without_copy a
}

full_disk() {
  diverge
  next_segment b new
  mkdir full
  printf '#!/bin/sh\necho 0\n' >full/df
  chmod +x full/df
  PATH=$here/full:$PATH waits 'a rewind in .* only 0 MB are free'
  joins_without_copy a
}

# The source ends the session while pg_rewind fetches tables, and in the next run while it fetches WAL.
cut_connections() {
  local path
  for _ in 1 2 3 4; do insert a shared 5000; next_segment a shared; done
  diverge
  run a "update orders set note = 'abandoned' where id % 7 = 0"
  insert b new 50000
  run b 'checkpoint; alter function pg_read_binary_file(text, bigint, bigint, boolean) rename to read_range'
  for path in global/ pg_wal/00000001; do
    run b "create or replace function pg_catalog.pg_read_binary_file(text, bigint, bigint, boolean) returns bytea language sql as \$\$
      select pg_terminate_backend(pg_backend_pid()) where \$1 like '$path%' and \$3 > 0; select read_range(\$1, \$2, \$3, \$4) \$\$"
    waits 'pg_rewind failed'
    grep -q 'need to copy' output
    ! control a start 2>/dev/null || false
    run b 'delete from orders where random() < 0.1; vacuum orders'
    control b restart
  done
  run b 'drop function pg_read_binary_file(text, bigint, bigint, boolean); alter function read_range rename to pg_read_binary_file'
  touch offline # the WAL must come from the servers
  joins_without_copy a
  control a stop
  "$bin/pg_checksums" -D a >/dev/null
}

# Only the archive has the segment with the last common checkpoint.
remove_needed_segment() {
  needed=$(sql a 'checkpoint; select redo_wal_file from pg_control_checkpoint()')
  for _ in 1 2 3; do next_segment a shared; done
  archived a
  diverge
  archived b
  run a checkpoint
  control a -m immediate stop
  rm "a/pg_wal/$needed"
}

failing_restore_command() {
  remove_needed_segment
  touch offline
  waits "restore_command failed for the WAL file $needed"
  rm offline
  joins_without_copy a
}

lost_segment() {
  remove_needed_segment
  rm "archive/$needed"
  rejoin a
  grep -q 'data source: the primary' output
  follows a
}

crash_with_lock_files() { # SED_SCRIPT
  configure a "unix_socket_directories = '$here'"
  control a restart
  diverge
  mkdir locks
  cp a/postmaster.pid ".s.PGSQL.${ports[a]}.lock" locks
  control a -m immediate stop
  sed "$1" locks/postmaster.pid >a/postmaster.pid
  sed "$1" "locks/.s.PGSQL.${ports[a]}.lock" >".s.PGSQL.${ports[a]}.lock"
  joins_without_copy a
}

empty_lock_files() { crash_with_lock_files d; }
reused_pid() { crash_with_lock_files "1s/.*/$(head -n 1 b/postmaster.pid)/"; }

# The session waits for a program that ignores the signals of a fast shutdown.
session_ignores_shutdown() {
  diverge
  run a "copy (select) to program 'trap \"\" TERM INT; touch $here/started; sleep 100'" 2>/dev/null &
  eventually test -e started
  SECONDS=0
  joins_without_copy a
  ((SECONDS < 60))
  grep -q 'the shutdown is waiting for: .*COPY' output
  archive_is_clean
}

# The launcher of pg_cron records each run, and the fence holds that commit.
cron_job_on_fenced_primary() {
  configure a "shared_preload_libraries = pg_cron" "cron.host = '127.0.0.1'"
  control a restart
  run a "create extension pg_cron; select cron.schedule('@reboot', 'select pg_sleep(100)')"
  control a restart
  eventually holds a "count(*) = 1 from cron.job_run_details where status = 'running'"
  diverge
  quiesce
  run a 'select pg_reload_conf(), pg_sleep(0.5)'
  run a "select pg_terminate_backend(pid) from pg_stat_activity where application_name = 'pg_cron'"
  eventually holds a "count(*) = 1 from pg_stat_activity where wait_event = 'SyncRep'"
  SECONDS=0
  joins_without_copy a
  ((SECONDS < 60))
  grep -q 'the shutdown is waiting for: .*pg_cron launcher' output
}

# The new primary has archived a pending segment, and archive_command refuses the duplicate.
archived_by_successor() {
  local segment
  touch offline
  insert a pending
  segment=$(sql a 'select pg_walfile_name(pg_switch_wal())')
  diverge
  control a -m immediate stop
  cp "b/pg_wal/$segment" archive
  rm offline
  configure a "archive_command = 'test ! -f $here/archive/%f && cp %p $here/archive/%f'"
  joins_without_copy a
  grep -q 'the WAL segments of timeline 1 before .* are archived' output
}

# The new primary has queued a segment of the old timeline, but cannot archive it.
queued_by_successor() {
  local segment
  insert a shared
  segment=$(sql a 'select pg_walfile_name(pg_switch_wal())')
  archived a
  touch offline
  diverge
  rm "b/pg_wal/archive_status/$segment.done"
  echo backfill >"b/pg_wal/archive_status/$segment.ready"
  joins_without_copy a
  [[ -e a/pg_wal/archive_status/$segment.done && ! -s a/pg_wal/archive_status/$segment.done ]]
}

# Primary a and standby c lose power, with a row that b lacks. They have no archive to restore from.
lose_site() { # [COMMAND_BEFORE_THE_FAILOVER]
  configure a "restore_command = ''"
  add_standby c
  "${1:-true}"
  diverge
  eventually holds c "pg_last_wal_receive_lsn() >= '$(sql a 'select pg_current_wal_flush_lsn()')'"
  control a -m immediate stop
  control c -m immediate stop
  insert b new
}

restart_standby() { control c start && eventually holds c "count(*) = 1 from orders where note = 'abandoned'"; }
reports_lost_row() { grep -q '"row".*"abandoned"' output && grep -q '"standby":true' output && ! grep '"gap"' output; }
standby_is_rewound() { joins_without_copy c --require save-diverged && reports_lost_row && ! grep 'are archived' output; }

standby_returns_alone() {
  lose_site
  restart_standby
  mkdir -m 500 saved
  ! rejoin c || false
  grep -q 'cannot save the diverged WAL.*Nothing was rewound' output
  restart_standby
  chmod 700 saved
  standby_is_rewound
}

standby_streams_from_fenced_primary() {
  lose_site
  printf '%s\n' "synchronous_standby_names = '\"failover-dashboard: nobody, guard\"'" >>a/postgresql.auto.conf
  control a start
  restart_standby
  replicated a c
  standby_is_rewound
  joins_without_copy a
}

# The standby gets the new timeline's history from the rejoined primary, and then refuses to start.
standby_cannot_start() {
  lose_site
  control a start
  restart_standby
  replicated a c
  run c checkpoint
  joins_without_copy a
  eventually test -e c/pg_wal/00000002.history
  control c -m immediate stop
  ! control c start 2>/dev/null || false
  standby_is_rewound
}

pause_replay() { replicated a c && run c 'select pg_wal_replay_pause()'; }

standby_has_not_replayed() {
  lose_site pause_replay
  joins_without_copy c
  grep -q 'needs no rewind' output
  grep -q '"totals","transactions":1,' output
  grep -q abandoned saved/diverged-*/wal/*
}

unreplayed_rows_are_read() {
  lose_site pause_replay
  standby_is_rewound
}

# The rows of a standby are read without standby.signal.
killed_while_reading_standby() {
  lose_site
  restart_standby
  rm bin/postgres
  # shellcheck disable=SC2016 # the written script expands these
  printf '#!/bin/bash\n[ "$1" != --single ] || kill -KILL -- "-$(ps -o sid= $$ | xargs)" 0\nexec %q "$@"\n' "$bin/postgres" >bin/postgres
  chmod +x bin/postgres
  ! rejoin c || false
  ! control c start 2>/dev/null || false
  ln -sf "$bin/postgres" bin
  standby_is_rewound
}

# The last common checkpoint spans several segments. A slot makes b retain only the WAL after it.
spread_checkpoint() {
  run a "alter system set checkpoint_timeout = '30s'; alter system set checkpoint_completion_target = 0.1; select pg_reload_conf()"
  insert a shared 20000
  run a "select pg_backup_start('spread', false)" &
  eventually holds a "count(*) = 1 from pg_stat_activity where wait_event = 'CheckpointWriteDelay'"
  for _ in 1 2 3; do next_segment a shared; done
  wait $!
  insert a shared
  replicated a b
  run b "select pg_create_physical_replication_slot('c', true); select pg_replication_slot_advance('c', pg_last_wal_replay_lsn())"
}

recycle_wal() {
  run b 'alter system set wal_keep_size = 0; select pg_reload_conf()'
  for _ in 1 2 3; do next_segment b new; archived b; run b checkpoint; done
}

source_retains_wal_from_fork() {
  lose_site spread_checkpoint
  recycle_wal
  joins_without_copy a
  restart_standby
  standby_is_rewound
}

outage_outlasts_retention() {
  lose_site
  recycle_wal
  restart_standby
  rejoin c
  grep -qE 'has written [0-9]+ MB of WAL since the timeline fork.*A base backup of about [1-9][0-9] MB' output
  reports_lost_row
  follows c
}

# Its hint bits could mark lost transactions as committed, in pages that pg_rewind does not replace.
standby_without_hint_logging() {
  replicated a b
  for node in b a; do
    control $node stop
    "$bin/pg_checksums" -D $node --disable >/dev/null
    configure $node wal_log_hints=on
    control $node start
  done
  lose_site
  configure c wal_log_hints=off
  restart_standby
  rejoin c
  grep -q 'needs wal_log_hints' output
  follows c
}

# A node streams before its start command returns, so the next command can arrive while the script holds its lock.
command_follows_rejoin() {
  diverge
  printf '%s\n' "'$bin/pg_ctl' -D '$here/a' -l '$here/a.log' -w start" 'sleep 3' >start.sh
  echo "START='bash $here/start.sh'" >>a.conf
  rejoin a &
  eventually holds a "status = 'streaming' from pg_stat_wal_receiver"
  joins_without_copy a
  wait $!
}

"$scenario"
