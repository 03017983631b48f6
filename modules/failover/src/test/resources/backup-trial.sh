#!/usr/bin/env bash
# backup-trial.sh SCENARIO PORT PORT: rebuilds former primary a from a pgBackRest backup, with rejoin.sh from this
# directory. Server a has Debian's layout and a separate WAL directory, and b replaces it. Run it as a non-root user.
set -Eeuo pipefail
scenario=$1 a=$2 b=$3
here=$(cd "$(dirname "$0")" && pwd)
version=$(basename -a /usr/lib/postgresql/* | sort -n | tail -n 1)
bin=/usr/lib/postgresql/$version/bin
export PG_CLUSTER_CONF_ROOT=$here/etc FAILOVER_REJOIN_CONF=$here/rejoin.conf LC_ALL=C PGUSER=postgres PGHOST=127.0.0.1 PGDATABASE=postgres
cd "$here"
backrest="pgbackrest --config=$here/pgbackrest.conf --stanza=main"

sql() { "$bin/psql" -XAtq -v ON_ERROR_STOP=1 -p "$1" <<<"$2"; }
await() { # PORT CONDITION
  local i
  for ((i = 0; i < 600; i++)); do
    [ "$(sql "$1" "select $2" 2>&1)" != t ] || return 0
    sleep 0.1
  done
  return 1
}
replicated() { await "$2" "pg_last_wal_replay_lsn() >= '$(sql "$1" 'select pg_current_wal_flush_lsn()')'"; }
configure() { printf '%s=%q\n' "$@" >>rejoin.conf; }
rebuild() { # SOURCE
  ./rejoin.sh a 127.0.0.1 "$b" --require base-backup >output 2>&1
  grep "data source: $1" output
  sql "$b" 'insert into orders values (0)'
  replicated "$b" "$a"
  await "$a" "count(*) = $(sql "$b" 'select count(*) from orders') from orders"
  [ "$(readlink disk/a/pg_wal)" = "$here/disk/wal" ]
}
# Gives b its own directory at the tablespace's path, as on another host.
on_b() {
  if [ "$scenario" != tablespace ]; then "$@"; return; fi
  # shellcheck disable=SC2016 # the inner shell expands it
  unshare --map-current-user --mount --keep-caps bash -c 'mount --bind b-spaces spaces && exec "$@"' - "$@"
}
clean_up() {
  [ $? = 0 ] || { grep -v ^rejoin-report output; tail -n 20 a.log; } || true
  chmod 755 disk
  for data in disk/a b; do "$bin/pg_ctl" -D $data -s -m immediate stop || true; done
  rm -rf "$(getent passwd "$(id -un)" | cut -d : -f 6)/.rejoin-$(cksum <<<"$here/disk/a" | cut -d ' ' -f 1)"{,.*}
}
trap clean_up EXIT
trap 'echo "failed in line $LINENO"' ERR

mkdir -p etc disk {,b-}spaces/one
printf '%s\n' '[global]' "repo1-path=$here/repo" "lock-path=$here/lock" "spool-path=$here/spool" log-level-file=off start-fast=y \
  compress-type=lz4 repo1-bundle=y repo1-retention-full=2 \
  '[main]' "pg1-path=$here/disk/a" "pg1-port=$a" "pg1-socket-path=$here" pg1-user=postgres >pgbackrest.conf
shared=("listen_addresses = '127.0.0.1'" "unix_socket_directories = '$here'" fsync=off shared_buffers=16MB archive_mode=on)
pg_createcluster "$version" a -d "$here/disk/a" -p "$a" -l "$here/a.log" -- --auth=trust -U postgres --no-sync --wal-segsize=1 \
  --waldir="$here/disk/wal" >/dev/null
printf '%s\n' "${shared[@]}" "archive_command = '[ ! -e $here/offline ] && $backrest archive-push %p'" >>"etc/$version/a/postgresql.conf"
pg_ctlcluster "$version" a start
sql "$a" 'create table orders as select generate_series(1, 1000) id'
[ "$scenario" != tablespace ] || sql "$a" "create tablespace one location '$here/spaces/one'; alter table orders set tablespace one"
$backrest stanza-create
on_b "$bin/pg_basebackup" -p "$a" -D b -c fast -R --no-sync
printf '%s\n' "${shared[@]}" "port = $b" log_replication_commands=on \
  "archive_command = '$backrest --pg1-path=$here/b archive-push %p'" >b/postgresql.conf
cp "etc/$version/a"/pg_{hba,ident}.conf b
on_b "$bin/pg_ctl" -D "$here/b" -l b.log -s -w start
touch disk/a/pg_xact/only-in-backup
$backrest --type=full backup
mv disk/a/pg_xact/only-in-{backup,old-data}

touch offline
unarchived=$(sql "$a" "alter system set work_mem = '5MB'; insert into orders values (1); select pg_walfile_name(pg_switch_wal())")
sql "$a" 'insert into orders values (2)'
replicated "$a" "$b"
"$bin/pg_ctl" -D disk/a -s -m immediate stop
rm offline
sql "$b" 'select pg_promote(); insert into orders values (3); select pg_switch_wal()' >/dev/null
await "$b" "count(*) = 0 from pg_ls_archive_statusdir() where name like '%.ready'"
sql "$b" checkpoint # from here on, b lacks the WAL that the backup needs
configure CLUSTER "$version/a" REPLICATION user=postgres REWIND user=postgres SAVE_DIRECTORY "$here/saved" COPY_OPTIONS --no-sync \
  RESTORE "$backrest restore --type=standby --pg1-path=%p"

make_gap() { find repo/archive -name "$unarchived-*" -delete; }

restore_and_gap() {
  rebuild 'the backup'
  grep 'the WAL segments of timeline 1 before .* are archived' output
  ls disk/a/pg_xact/only-in-backup disk/a.old/pg_xact/only-in-old-data disk/wal.old/archive_status >/dev/null
  ! grep BASE_BACKUP b.log || false
  await "$a" "current_setting('work_mem') = '5MB' and current_setting('restore_command') = ''"

  make_gap
  configure RESTORE_STALL_SECONDS 2
  rebuild 'the primary .* got no WAL'
  grep -q BASE_BACKUP b.log
  [[ ! -e disk/a/pg_xact/only-in-backup && -e disk/a.old/pg_xact/only-in-old-data ]]
  await "$a" "current_setting('work_mem') = '5MB'"
}

bad_commands() {
  configure RESTORE "$backrest restore --set=20200101-000000F --pg1-path=%p"
  rebuild 'the primary .* failed with exit code'
  configure RESTORE "$backrest restore --delta"
  rebuild 'the primary .* lacks %p'
  configure RESTORE "$bin/initdb --no-sync %p"
  rebuild 'the primary .* another cluster'
  configure RESTORE "$backrest restore --pg1-path=%p && echo damaged >%p/backup_label"
  rebuild 'the primary .* stopped during recovery'
  configure RESTORE "$backrest restore --type=immediate --target-action=promote --pg1-path=%p"
  rebuild 'the backup' # as a standby, despite the recovery target
  configure RESTORE 'touch %p/part; sleep 60' RESTORE_SECONDS 1
  rebuild 'the primary .* more than 1 s'
  [ -e disk/a.old/pg_xact/only-in-old-data ]
}

interrupted() {
  rm "disk/wal/archive_status/$unarchived.ready"
  ./rejoin.sh a 127.0.0.1 "$b" --require base-backup >output 2>&1 &
  await "$a" 'pg_is_in_recovery()'
  kill $!
  flock "$(getent passwd "$(id -un)" | cut -d : -f 6)/.rejoin-$(cksum <<<"$here/disk/a" | cut -d ' ' -f 1).lock" true
  rebuild 'the primary .* interrupted'
  [ -e disk/a.old/pg_xact/only-in-old-data ]
}

new_host() {
  $backrest archive-push "$here/disk/wal/$unarchived"
  find disk/{a,wal} -mindepth 1 -delete
  chmod 555 disk # like mount points, the directories cannot be renamed
  configure WAL_DIRECTORY "$here/disk/wal"
  rebuild 'the backup'
  make_gap
  configure RESTORE_STALL_SECONDS 2
  rebuild 'the primary .* got no WAL'
}

tablespace() {
  configure RESTORE_TABLESPACE --tablespace-map=%o=%p
  rebuild 'the backup'
  make_gap
  configure RESTORE_STALL_SECONDS 2
  rebuild 'the primary .* got no WAL'
  configure RESTORE_TABLESPACE ''
  rebuild 'the primary .* RESTORE_TABLESPACE'
  [ "$(readlink disk/a{,.old}/pg_tblspc/*)" = "$(printf '%s\n' "$here"/spaces/one{,.old})" ]
  ls spaces/one{,.old}/PG_*/*/* >/dev/null
}

"$scenario"
