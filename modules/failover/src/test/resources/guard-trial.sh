#!/usr/bin/env bash
# guard-trial.sh SCENARIO PORT PORT PORT: tests the guard of primary a, with the standbys b and c, as a non-root user.
# No instance runs. start_primary does what the server's systemd unit does.
set -euo pipefail
declare -A ports=([a]=$2 [b]=$3 [c]=$4)
here=$(cd "$(dirname "$0")" && pwd)
bin=/usr/lib/postgresql/$(basename -a /usr/lib/postgresql/* | sort -n | tail -n 1)/bin
export FAILOVER_REJOIN_CONF=$here/rejoin.conf LC_ALL=C PGUSER=postgres PATH=$bin:$PATH
cd "$here"

sql() { psql -XAtq -v ON_ERROR_STOP=1 -h 127.0.0.1 -p "${ports[$1]}" -c "$2" postgres; }
start() { pg_ctl -s -w -D "$1" -l "$1.log" -o "-p ${ports[$1]}" start; }
stop() { pg_ctl -s -w -D "$1" -m immediate stop; }
configure() { sql a "alter system set $1" && sql a 'select pg_reload_conf()' >/dev/null; }
fail() { echo "$*"; tail -n 20 ./*.log; exit 1; }
await() {
  local i
  for ((i = 0; i < 150; i++)); do ! "$@" >/dev/null 2>&1 || return 0; sleep 0.2; done
  fail "timed out: $*"
}
logged() { grep -q "$1" guard.log; }
# The second statement overrides the read-only default.
commits() { timeout -s KILL 2 psql -Xq -h 127.0.0.1 -p "${ports[a]}" -c 'begin read write; insert into t values (1); commit' postgres; }
is_writable() { [ "$(sql a 'show transaction_read_only')" = off ] && commits; }
require_fenced() { if [ "$(sql a 'show transaction_read_only')" != on ] || commits 2>/dev/null; then fail 'a accepts writes'; fi; }
streams() { [ "$(sql a "select count(*) from pg_stat_replication where state = 'streaming'")" = "$1" ]; }

# shellcheck disable=SC2016 # the inner shell expands these
host_command=(bash -c 'port=$1; . ./rejoin.sh; refuse() { die "$1"; }; find_server; state=$DATA.state; "${@:2}"' - "${ports[a]}")
start_guard() { "${host_command[@]}" guard >>guard.log 2>&1 & guard=$!; }
start_primary() { "${host_command[@]}" fence_before_start && start a; }
settings() { sort a/postgresql.auto.conf | grep .; }

stop_all() {
  set +e
  kill "${guard-}"
  [ -z "${frozen-}" ] || xargs kill -CONT <<<"$frozen"
  for node in a b c; do stop $node; done
} >/dev/null 2>&1
trap stop_all EXIT

initdb -U postgres -A trust -N a >/dev/null
printf '%s\n' "listen_addresses = '127.0.0.1'" "unix_socket_directories = '$here'" 'fsync = off' \
  'wal_retrieve_retry_interval = 500ms' >>a/postgresql.conf
start a
sql a 'create table t (i int)'
for node in b c; do
  pg_basebackup -c fast -N -R -D $node -d "host=127.0.0.1 port=${ports[a]} application_name=$node"
  start $node
done
cat >rejoin.conf <<END
DATA=$here/a BIN=$bin REPLICATION='user=postgres' GUARD_SECONDS=6 OWN_ADDRESS=127.0.0.1:${ports[a]}
PEERS='127.0.0.1:${ports[a]} 127.0.0.1:${ports[b]} 127.0.0.1:${ports[c]}'
END
await streams 2
start_guard

restores_its_settings() {
  local before setting
  for setting in "work_mem = '5MB'" "synchronous_standby_names = ''" 'default_transaction_read_only = off' \
    "synchronous_standby_names = 'ANY 1 (\"B\", \"it''s\")'" 'synchronous_commit = local'; do
    configure "$setting"
    before=$(settings)
    stop a
    start_primary
    await is_writable
    [ "$(settings)" = "$before" ] || fail "the settings changed after $setting: $(settings)"
  done
  [ "$(grep -c Removed guard.log)" = 5 ] || fail 'a start was not fenced'
}

replaced_primary_starts_fenced() {
  stop a
  sql b 'select pg_promote()' >/dev/null
  start_primary
  require_fenced
  await logged 'later timeline'
  # The evidence outlasts the successor, the guard and GUARD_SECONDS.
  stop b
  kill "$guard"
  start_guard
  sleep 8
  require_fenced
  "${host_command[@]}" unfence
  await is_writable
}

missing_standby_delays_an_asynchronous_primary() {
  stop c
  stop a
  start_primary
  require_fenced
  await is_writable
  logged 'within 6 s' || fail 'the guard did not wait'
}

synchronous_primary_needs_one_listed_standby() {
  configure "synchronous_standby_names = 'ANY 1 (b)'"
  stop b
  stop a
  start_primary
  sleep 8
  require_fenced
  stop c
  start b
  await is_writable
}

returning_site_waits_for_a_standby_that_needs_approval() {
  configure "synchronous_standby_names = 'ANY 1 (b, c)'"
  "${host_command[@]}" save_approval_peers "127.0.0.1:${ports[c]}"
  stop c
  stop a
  start_primary
  await streams 1
  await logged 'promoted on approval'
  sleep 8
  require_fenced
  start c
  await is_writable
}

isolated_primary_ends_waiting_commits() {
  configure "synchronous_standby_names = 'ANY 1 (b, c)'"
  await is_writable
  # A stalled standby is no partition, as long as every node responds.
  frozen=$(for node in b c; do sql $node 'select pid from pg_stat_wal_receiver'; done)
  xargs kill -STOP <<<"$frozen"
  sql a 'insert into t values (2)' 2>waiting.log &
  local writer=$!
  sleep 7
  kill -0 $writer || fail 'the commit was ended, although all nodes respond'
  frozen+=" $(head -qn 1 {b,c}/postmaster.pid)"
  xargs kill -STOP <<<"$frozen"
  await logged 'Fenced the server'
  ! wait $writer || fail 'the commit was acknowledged'
  require_fenced
  xargs kill -CONT <<<"$frozen"
  await is_writable
}

running_primary_is_fenced_once_its_standbys_have_left() {
  sql b 'select pg_promote()' >/dev/null
  sleep 7
  is_writable || fail 'a was fenced, although c still streams from it'
  stop c
  await logged 'accepts writes on a later timeline'
  require_fenced
}

keeps_other_fences() {
  configure "synchronous_standby_names = '\"failover-dashboard: nobody, term 0\"'"
  configure 'default_transaction_read_only = on'
  stop a
  start_primary
  await streams 2
  sleep 3
  require_fenced
  ! "${host_command[@]}" unfence || fail "an instance's fence was removed"
}

"$1"
