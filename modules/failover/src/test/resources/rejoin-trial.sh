#!/usr/bin/env bash
# rejoin-trial.sh LAYOUT WAY PORT PORT: tests rejoin.sh on Debian's PostgreSQL, as a non-root user. Standby b replaces
# primary a, which diverges, is fenced and crashes. LAYOUT is debian (configuration in /etc), plain (everything in the
# data directory) or disks (symlinked data directory, separate WAL and tablespace). WAY is rewind, copy,
# namesake (a and b have the same timeline ID) or removed (b has removed WAL that a needs).
set -euo pipefail
layout=$1 way=$2 a=$3 b=$4
here=$(cd "$(dirname "$0")" && pwd)
a_data=$here/disk/a
[ "$layout" != debian ] || a_data="$here/disk/a main"
place=$a_data
mkdir "$here/disk"
if [ "$layout" = disks ]; then
  a_data=$here/a
  mkdir "$place" "$here/disk/space" "$here/b-space"
  ln -s "$here/disk/a" "$a_data"
fi
version=$(basename -a /usr/lib/postgresql/* | sort -n | tail -n 1)
bin=/usr/lib/postgresql/$version/bin
export PG_CLUSTER_CONF_ROOT=$here/etc FAILOVER_REJOIN_CONF=$here/rejoin.conf LC_ALL=C PGUSER=postgres

sql() { psql -XAtq -v ON_ERROR_STOP=1 -h 127.0.0.1 -p "$1" -c "$2" postgres; }
wait_for() {
  local i
  for ((i = 0; i < 300; i++)); do [ "$(sql "$1" "$2" 2>&1)" != "$3" ] || return 0; sleep 0.2; done
  echo "not in time on $1: $2 is '$(sql "$1" "$2" 2>&1)', not '$3'"
  tail -n 20 "$here"/*.log
  return 1
}
# Drops inactive slots and makes b remove all but its current WAL.
outrun() {
  wait_for "$b" "select pg_drop_replication_slot(slot_name) from pg_replication_slots" ''
  sql "$b" "alter system set archive_command = 'true'" # it keeps what it has yet to archive
  sql "$b" "select pg_reload_conf()" >/dev/null
  for _ in 1 2 3; do sql "$b" "select pg_create_restore_point('later'), pg_switch_wal()" >/dev/null; done
  wait_for "$b" "select count(*) from pg_ls_archive_statusdir() where name like '%.ready'" 0
  sql "$b" checkpoint
}
lock=$(getent passwd "$(id -un)" | cut -d : -f 6)/.rejoin-$(cksum <<<"$place" | cut -d ' ' -f 1).lock
aside=${lock%/*}/not-archived- # the system's identifier follows
stop_all() { rm -f "$lock" "${lock%lock}"{wal,unit}; [ -z "${aside##*-}" ] || rm -rf "$aside"; chmod 755 "$here/disk"; for data in "$a_data" "$here/b"; do "$bin/pg_ctl" -D "$data" -m immediate stop || true; done; }
trap stop_all EXIT

# DIRECTORY PLACE COMMAND...: runs the command with DIRECTORY privately mounted at PLACE.
mounted() {
  # shellcheck disable=SC2016 # the inner shell expands these
  unshare --map-current-user --mount --keep-caps bash -c 'mount --bind "$0" "$1" && exec "${@:2}"' "$@"
}
# As on another host: a tablespace has the same path on each.
on_b() { if [ "$layout" = disks ]; then mounted "$here/b-space" "$here/disk/space" "$@"; else "$@"; fi; }

shared="listen_addresses = '127.0.0.1'
unix_socket_directories = '$here'
fsync = off
wal_keep_size = 64MB
wal_log_hints = $([ "$way" = copy ] && echo off || echo on)"
# Archiving on a fails until the archive directory exists.
archiving="archive_mode = on
archive_command = '[ ! -e $here/hangs ] || sleep 100; [ -d $here/archive ] && cp %p $here/archive/%f # 100%%'"
if [ "$layout" = debian ]; then
  mkdir -p "$here/etc"
  pg_createcluster "$version" a -d "$a_data" -p "$a" -l "$here/a.log" -- --auth=trust -U postgres --no-sync >/dev/null
  printf '%s\n' "$shared" "$archiving" >>"$here/etc/$version/a/postgresql.conf"
  a_config=$here/etc/$version/a/postgresql.conf
  pg_ctlcluster "$version" a start
  # Only a is Debian's: the script finds it by itself.
else
  a_config=$a_data/postgresql.conf
  # shellcheck disable=SC2046 # an optional argument
  "$bin/initdb" -D "$a_data" --auth=trust -U postgres --no-sync \
    $([ "$layout" = disks ] && echo "--waldir=$here/disk/wal") >/dev/null
  printf '%s\n' "$shared" "$archiving" "port = $a" >>"$a_data/postgresql.conf"
  "$bin/pg_ctl" -D "$a_data" -l "$here/a.log" -w start >/dev/null
fi
sql "$a" "create role replicator login replication password 'secret'"
sql "$a" "create role rewind login in role pg_checkpoint"
for function in 'pg_ls_dir(text, boolean, boolean)' 'pg_stat_file(text, boolean)' 'pg_read_binary_file(text)' \
  'pg_read_binary_file(text, bigint, bigint, boolean)'; do
  sql "$a" "grant execute on function $function to rewind"
done
sql "$a" "create table t (i int)"
if [ "$layout" = disks ]; then
  sql "$a" "create tablespace space location '$here/disk/space'"
  sql "$a" "alter table t set tablespace space"
fi
on_b "$bin/pg_basebackup" -d "host=127.0.0.1 port=$a user=replicator" -D "$here/b" -c fast -R --no-sync
[ -e "$here/b/postgresql.conf" ] || touch "$here/b/postgresql.conf" "$here/b/pg_ident.conf"
slots=$([ "$layout $way" = "plain rewind" ] && echo 0 || echo 10)
printf '%s\n' "$shared" "port = $b" "max_replication_slots = $slots" "archive_mode = on" "archive_command = 'false'" >>"$here/b/postgresql.conf"
printf 'host %s 127.0.0.1/32 %s\n' 'replication replicator' scram-sha-256 'all,replication all' trust >"$here/b/pg_hba.conf"
printf '127.0.0.1:%s:replication:replicator:secret\n' "$b" >"$here/pgpass"
chmod 600 "$here/pgpass"
on_b "$bin/pg_ctl" -D "$here/b" -l "$here/b.log" -w start >/dev/null

finished=$(sql "$a" "select pg_switch_wal()")
wait_for "$b" "select pg_last_wal_receive_lsn() >= '$finished'" t
waiting=$(basename -a "$a_data"/pg_wal/archive_status/* | sed -n 's/\.ready$//p')
[ -n "$waiting" ]
aside+=$(sql "$a" "select system_identifier from pg_control_system()")

# Additional host-specific configuration files.
mkdir "$a_data/conf.d" "$here/b/conf.d"
echo "maintenance_work_mem = '50MB'" >"$a_data/conf.d/host.conf"
echo "maintenance_work_mem = '60MB'" | tee "$here/b/conf.d/host.conf" >"$here/b/conf.d/other.conf"
printf '%s\n' "include_dir '$([ "$layout" != debian ] || echo "$a_data/")conf.d' # its own" "ssl = off" "ssl_cert_file = 'tls/host.crt'" >>"$a_config"
[ "$layout" != debian ] || echo "restore_command = 'false'" >>"$a_config"
mkdir "$a_data/tls" "$here/b/tls"

if [ "$way" = namesake ]; then # by itself, as b is soon
  sql "$b" "alter system set primary_conninfo = ''"
  sql "$b" "select pg_reload_conf()" >/dev/null
  wait_for "$b" "select count(*) from pg_stat_wal_receiver" 0
  touch "$a_data/standby.signal"
  "$bin/pg_ctl" -D "$a_data" -l "$here/a.log" -w restart >/dev/null
  sql "$a" "select pg_promote()" >/dev/null
fi
sql "$a" "alter system set work_mem = '5MB'"
# As a restore to a point in time left it, which does nothing until the server is a standby.
if [ "$way" != copy ]; then
  sql "$a" "alter system set recovery_target_time = '2020-01-01 00:00:00+00'"
  sql "$a" "alter system set recovery_target_timeline = 'current'"
  echo "primary_slot_name = 'a'" >>"$a_config"
else
  printf '%s\n' "recovery_target = 'immediate'" "recovery_target_timeline = 'current'" >>"$a_config"
  sql "$a" "alter system set primary_slot_name = 'a'"
fi
sql "$b" "select pg_promote()" >/dev/null
sql "$b" "alter system set work_mem = '6MB'"
sql "$b" "insert into t values (2)"
sql "$a" "insert into t values (1)"
sql "$a" "alter system set default_transaction_read_only = on"
sql "$a" "alter system set synchronous_commit = on"
sql "$a" "alter system set synchronous_standby_names = '\"failover-dashboard: nobody, fenced, synchronous_commit was remote_write, instead of ANY 1 (\"\"a\"\", \"\"b\"\")\"'"
for file in server.key root.crt tls/host.crt; do echo a >"$a_data/$file"; done
for file in server.key root.crl tls/host.crt; do echo b >"$here/b/$file"; done
# PostgreSQL 19 selects certificates by host name. Earlier versions ignore these files.
printf '%s\n' '# a comment' 'one.test, two.test "tls/sni one.crt" tls/sni.key "" "echo secret" off' 'include hosts.more' >"${a_config%/*}/pg_hosts.conf"
printf '%s\n' "* tls/host.crt \\" ' tls/sni.key tls/sni-ca.crt # the default' >"${a_config%/*}/hosts.more"
for file in 'sni one.crt' sni.key sni-ca.crt; do
  echo 'PRIVATE KEY a' >"$a_data/tls/$file"
  echo b | tee "$here/b/pg_hosts.conf" >"$here/b/tls/$file"
done

{
  [ "$layout" = debian ] && echo "CLUSTER=$version/a" || echo "DATA='$a_data'"
  [ "$layout" = debian ] || [ "$way" = namesake ] || echo "BIN='$bin'"
  echo "SAVE_DIRECTORY='$here/saved'"
  echo "REPLICATION='user=replicator passfile=$here/pgpass'"
} >"$FAILOVER_REJOIN_CONF"
if [ "$layout" != debian ] && [ "$way" != namesake ]; then # simulates a host without Debian's tools
  mkdir "$here/path"
  find /usr/bin/ /bin/ -maxdepth 1 ! -type d ! -name 'pg_*cluster*' -exec ln -sft "$here/path" {} +
  # shellcheck disable=SC2123 # hides the other tools on purpose
  PATH=$here/path
  : >"$here/empty.conf" # no data directory stands where RHEL has it
  ! FAILOVER_REJOIN_CONF=$here/empty.conf "$here/rejoin.sh" node-a 127.0.0.1 "$b" >"$here/empty" 2>&1 || exit 1
  grep -q 'no data directory' "$here/empty"
fi
if [ "$layout" = debian ]; then
  sed "\$ a DATA='$here/b-elsewhere'" "$FAILOVER_REJOIN_CONF" >"$here/other.conf"
  ! FAILOVER_REJOIN_CONF=$here/other.conf "$here/rejoin.sh" node-a 127.0.0.1 "$b" >"$here/other" 2>&1 || exit 1
  grep "b-elsewhere', but $version/a uses '$a_data'. Nothing was changed" "$here/other"
fi
if [ "$layout $way" = 'plain rewind' ]; then # an unreadable configuration must not count as an empty one
  echo "unclosed = '" >"$a_data/conf.d/broken.conf"
  ! "$here/rejoin.sh" node-a 127.0.0.1 "$b" >"$here/refused" 2>&1 || exit 1
  grep 'PostgreSQL cannot read.*Nothing was changed' "$here/refused"
  rm "$a_data/conf.d/broken.conf"
fi
[ "$way" = namesake ] || chmod 555 "$here/disk" # as where the data directory's parent belongs to root
if [ "$way" = copy ]; then
  sed "\$ a REWIND=''" "$FAILOVER_REJOIN_CONF" >"$here/copy.conf"
  chmod 755 "$here/disk"
  mkdir "$here/full"
  printf '#!/bin/sh\necho 2048\n' >"$here/full/df"
  chmod 755 "$here/full/df"
  ! PATH=$here/full:$PATH FAILOVER_REJOIN_CONF=$here/copy.conf "$here/rejoin.sh" node-a 127.0.0.1 "$b" >"$here/refused" 2>&1 || exit 1
  grep 'only 2 MB are free, and REWIND is empty.*Nothing was changed' "$here/refused"
  "$bin/pg_ctl" -D "$a_data" status >/dev/null
  sed '$ a STOP=true' "$FAILOVER_REJOIN_CONF" >"$here/other.conf" # that stops another server
  ! FAILOVER_REJOIN_CONF=$here/other.conf "$here/rejoin.sh" node-a 127.0.0.1 "$b" >"$here/refused" 2>&1 || exit 1
  grep 'cannot stop the server.*Nothing was changed' "$here/refused"
  "$bin/pg_ctl" -D "$a_data" status >/dev/null
fi
"$bin/pg_ctl" -D "$a_data" -m immediate stop >/dev/null
archive=$here/archive
if [ "$way" = namesake ]; then
  archive=$aside
  touch "$here/hangs"
  echo ARCHIVE_SECONDS=2 >>"$FAILOVER_REJOIN_CONF"
else
  mkdir "$archive"
fi
if [ "$way" = copy ]; then # an earlier version was interrupted, and left the new primary's configuration
  sed '$ a COPY_OPTIONS=--no-such-option' "$FAILOVER_REJOIN_CONF" >"$here/broken.conf"
  ! FAILOVER_REJOIN_CONF=$here/broken.conf "$here/rejoin.sh" node-a 127.0.0.1 "$b" || exit 1
  cp "$a_data"/{postgresql.auto.conf,server.key} "${lock%.lock}"
  echo server.key >"${lock%.lock}/.own"
  cp "$here/b/postgresql.auto.conf" "$here/b/server.key" "$a_data"
  cat >"$here/short-lived" <<END
#!/bin/sh
'$bin/pg_ctl' -D '$a_data' -o '-c config_file=$a_config' -l '$here/a.log' -w start >/dev/null
'$bin/pg_ctl' -D '$a_data' -m immediate stop
exit 1
END
  chmod 755 "$here/short-lived"
  sed "\$ a START='$here/short-lived'" "$FAILOVER_REJOIN_CONF" >"$here/broken.conf" # one whose server dies
  ! FAILOVER_REJOIN_CONF=$here/broken.conf "$here/rejoin.sh" node-a 127.0.0.1 "$b" | tee "$here/copied" || exit 1
  grep -q copying "$here/copied"

  # Another run copies again and fails to start the server. Its base backup must not become a synchronous standby.
  "$bin/pg_receivewal" -D "$here" --synchronous --no-loop -d "host=127.0.0.1 port=$b application_name=other" &
  other=$!
  sql "$b" "alter system set synchronous_standby_names = '$([ "$layout" = debian ] && echo '*' || echo '"node-a", other')'"
  sql "$b" "select pg_reload_conf()" >/dev/null
  wait_for "$b" "select sync_state from pg_stat_replication" sync
  wait_for "$b" "select pg_drop_replication_slot('a')" ''
  [ "$layout" != debian ] || sql "$b" "select pg_create_physical_replication_slot('a')" # by hand, which keeps no WAL
  printf '%s\n' "$(cat "$FAILOVER_REJOIN_CONF")" REWIND= START=false COPY_OPTIONS=--max-rate=3M >"$here/broken.conf"
  FAILOVER_REJOIN_CONF=$here/broken.conf "$here/rejoin.sh" node-a 127.0.0.1 "$b" --require base-backup >"$here/copied" &
  copying=$!
  copy_state="select string_agg(state || ' ' || sync_state, ', ' order by state) from pg_stat_replication where application_name <> 'other'"
  wait_for "$b" "$copy_state" 'backup async, streaming async'
  timeout 4 psql -h 127.0.0.1 -p "$b" -c "create table meanwhile ()" postgres
  [ "$(sql "$b" "$copy_state")" = 'backup async, streaming async' ] # still
  [ "$(sql "$b" "select restart_lsn is not null from pg_replication_slots where slot_name = 'a'")" = t ] # b keeps WAL for a
  ! wait "$copying" || exit 1
  grep copying "$here/copied"
  sql "$b" "alter system reset synchronous_standby_names"
  sql "$b" "select pg_reload_conf()" >/dev/null
  kill "$other"
  wait "$other" || true
fi
if [ "$way" = removed ]; then # only a base backup can help, and the directory cannot be renamed
  sql "$b" "alter system set wal_keep_size = 0"
  sql "$b" "select pg_reload_conf()" >/dev/null
  outrun
fi
if [ "$layout $way" = 'plain rewind' ]; then # as root, where systemd has another server, too
  mkdir "$here/root"
  printf '#!/bin/sh\necho 0\n' >"$here/root/id"
  printf '#!/bin/sh\nshift 3\nexec "$@"\n' >"$here/root/runuser"
  cat >"$here/root/systemctl" <<END
#!/bin/sh
case "\$*" in
  show*postgresql-$version) echo "Environment=PGDATA=$here/b/" ;;
  show*) echo "Environment=LC_ALL=C PGDATA=$a_data/ PG_OOM_ADJUST_VALUE=0" ;;
  *) echo "\$*" >>'$here/units' && '$bin/pg_ctl' -D '$a_data' -l '$here/a.log' -w "\$1" ;;
esac
END
  chmod 755 "$here"/root/*
  PATH=$here/root:$PATH
fi

sql "$b" "alter system set synchronous_standby_names = 'ANY 1 (node_a, node_b)'"
sql "$b" "select pg_reload_conf()" >/dev/null
"$here/rejoin.sh" node-a 127.0.0.1 "$b" node_a | tee "$here/said"

# shellcheck disable=SC2086 # a list of WAL file names
(cd "$archive" && ls $waiting) # no other server has archived these
! compgen -G "$a_data/pg_wal/archive_status/*.ready" || exit 1 # a must not archive b's WAL
case $way in
  rewind | copy) ! grep 'copying' "$here/said" || exit 1 ;; # nor once more
  namesake) grep 'different histories for timeline 2,' "$here/said" ;;
  removed) grep 'copying' "$here/said" ;;
esac
wait_for "$b" "select application_name || ' ' || state from pg_stat_replication" "node_a streaming"
timeout 20 psql -h 127.0.0.1 -p "$b" -c "create table confirmed ()" postgres
sql "$b" "alter system reset synchronous_standby_names"
sql "$b" "select pg_reload_conf()" >/dev/null
wait_for "$a" "select string_agg(i::text, ' ') from t" 2
[ "$slots" = 0 ] || wait_for "$b" "select slot_name || ' ' || active from pg_replication_slots" "a true"
wait_for "$a" "select concat_ws(', ', current_setting('default_transaction_read_only'), current_setting('work_mem'), current_setting('maintenance_work_mem'),
  current_setting('synchronous_commit'), current_setting('synchronous_standby_names'))" 'off, 5MB, 50MB, remote_write, ANY 1 ("a", "b")'
{ [ "$(cat "$a_data/server.key" "$a_data/root.crt" "$a_data/tls/host.crt")" = $'a\na\na' ] && [ ! -e "$a_data/root.crl" ]; } || {
  echo 'a has not its own certificate and key'
  exit 1
}
grep -q one.test "${a_config%/*}/pg_hosts.conf"
[ "$(cat "$a_data"/tls/sni* | grep -c 'KEY a')" = 3 ]
[ "$layout" != debian ] || [ ! -e "$a_data/postgresql.conf" ] || {
  echo "settings were left in a's data directory, where Debian has none"
  exit 1
}
if [ "$layout" = disks ]; then # each has its own again, and the old data theirs
  cd "$here/disk"
  leads=$(readlink "$a_data" a/pg_wal a/pg_tblspc/* a.old/pg_wal a.old/pg_tblspc/*)
  { [ "$leads" = "$(printf "$PWD/%s\n" a wal space wal.old space.old)" ] && ls wal/0* wal.old/0* space/PG* space.old/PG* >/dev/null; } || {
    echo "the copy of a is spread over other disks: $leads"
    exit 1
  }
fi
flock -n "$lock" true # the server does not hold it
echo LOCK_SECONDS=1 >>"$FAILOVER_REJOIN_CONF"
! flock "$lock" "$here/rejoin.sh" node-a 127.0.0.1 "$b" >"$here/second" 2>&1 || exit 1
grep 'another rejoin.sh is running on' "$here/second"
[ "$layout $way" != 'plain rewind' ] || [ "$(sort -u "$here/units")" = $'start postgresql\nstop postgresql' ]
if [ "$way" = copy ]; then # what the failover lost outlives each copy
  "$bin/pg_ctl" -D "$a_data" -m fast -w stop >/dev/null
  "$bin/pg_ctl" -D "$place.old" -o "-c config_file='${a_config/#"$a_data"/"$place.old"}' -c data_directory='$place.old'" \
    -l "$here/old.log" -w start >/dev/null
  lost=$(sql "$a" "select string_agg(i::text, ' ') from t")
  "$bin/pg_ctl" -D "$place.old" -m immediate stop >/dev/null
  [ "$lost" = 1 ]
fi
if [ "$way" = removed ]; then # a standby that is too far behind, where pg_rewind does nothing
  "$bin/pg_ctl" -D "$a_data" -m fast -w stop >/dev/null
  outrun
  "$here/rejoin.sh" node-a 127.0.0.1 "$b" | tee "$here/said"
  grep copying "$here/said"
  wait_for "$b" "select application_name || ' ' || state from pg_stat_replication" "node-a streaming"
fi
rebuild() {
  "$here/rejoin.sh" node-a 127.0.0.1 "$b" "$1" --require base-backup | tee "$here/said"
  grep copying "$here/said"
  wait_for "$b" "select application_name || ' ' || state from pg_stat_replication" "$1 streaming"
}
if [ "$way" = removed ] || [ "$1 $2" = 'debian rewind' ]; then
  echo COPY_OPTIONS=--no-sync >>"$FAILOVER_REJOIN_CONF"
  [ "$way" != removed ] || rebuild healthy # a rebuild copies even a standby that is streaming
  "$bin/pg_ctl" -D "$a_data" -m immediate stop >/dev/null
  find "$a_data" -mindepth 1 -delete
  ! "$here/rejoin.sh" node-a 127.0.0.1 "$b" || exit 1 # only a rebuild fills an empty directory
  echo 'LABEL: nightly' >"$a_data/backup_label"
  ! "$here/rejoin.sh" node-a 127.0.0.1 "$b" --require base-backup || exit 1
  rm "$a_data/backup_label" # it was not deleted
  if [ "$way" = removed ]; then
    echo 'LABEL: rejoin.sh' >"$a_data/backup_label" # as after an interrupted copy
    echo "START='$bin/pg_ctl -D $a_data -o -p$a -l $here/a.log -w start'" >>"$FAILOVER_REJOIN_CONF" # it gets b's port
  else
    sed -i '/# its own/d' "$a_config"
  fi
  rebuild new
  wait_for "$a" "select string_agg(i::text, ' ') from t" 2
fi
