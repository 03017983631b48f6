#!/usr/bin/env bash
# safety-trial.sh SCENARIO PORT PORT: runs rejoin.sh from this directory on server a, under conditions in which it could
# lose data or files. Server a starts as the primary of b, and has its WAL and a tablespace in other directories.
# Run it as root, which creates files that postgres cannot change. PG_BIN selects the PostgreSQL version.
set -Eeuo pipefail
scenario=$1 a=$2 b=$3
here=$(cd "$(dirname "$0")" && pwd)
bin=${PG_BIN:-$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)}
export FAILOVER_REJOIN_CONF=$here/rejoin.conf LC_ALL=C PGUSER=postgres PGHOST=127.0.0.1 PGDATABASE=postgres
[ -n "${OWN_MOUNTS-}" ] || OWN_MOUNTS=yes exec unshare --mount bash "$0" "$@"
cd "$here"

pg() { setpriv --reuid=postgres --regid=postgres --init-groups env HOME="$here/home" "$@"; }
sql() { "$bin/psql" -XAtq -v ON_ERROR_STOP=1 -p "$1" "${@:3}" <<<"$2"; }
control() { pg "$bin/pg_ctl" -D "$here/$1/data" -l "$1.log" -s -w "${@:2}"; }
configure() { printf '%s\n' "${@:2}" >>"$1/data/postgresql.conf"; }
rejoin() { pg setsid -w ./rejoin.sh a 127.0.0.1 "$b" "$@" >output 2>&1; }
rebuild() { rejoin --require base-backup; }
printed() { grep -q "$1" output; }
refuses() { ! rejoin "${@:2}" && printed "$1.*Nothing was changed"; }
await() { # PORT CONDITION
  local i
  for ((i = 0; i < 600; i++)); do
    [ "$(sql "$1" "select $2" 2>&1)" != t ] || return 0
    sleep 0.05
  done
  return 1
}
replicated() { await "$2" "pg_last_wal_replay_lsn() >= '$(sql "$1" 'select pg_current_wal_flush_lsn()')'"; }
promote() { replicated "$a" "$b" && sql "$b" 'select pg_promote(); checkpoint' >/dev/null; }
diverge() { promote && sql "$a" "insert into orders values (1, 'only on a')"; }
fence() { sql "$a" "alter system set synchronous_standby_names = '\"failover-dashboard: nobody, term 2\"'"; }
follows() {
  sql "$b" "insert into orders values (0, 'new')"
  replicated "$b" "$a"
  [ "$(sql "$a" 'table orders')" = "$(sql "$b" 'table orders')" ]
}
clean_up() {
  [ $? = 0 ] || { tail -n 4 a/data/start.log; grep -v ^rejoin-report output; } || true
  for node in a b; do control $node -m immediate stop 2>/dev/null || true; done
}
trap clean_up EXIT
trap 'echo "failed in line $LINENO, called from ${BASH_LINENO[*]}"' ERR

pg mkdir -p home {a,b}/space
mount --bind home ~postgres
pg "$bin/initdb" -D a/data -U postgres --auth=trust --no-sync --wal-segsize=1 --waldir="$here/a/wal" >/dev/null
configure a "port = $a" "listen_addresses = '127.0.0.1'" "unix_socket_directories = ''" fsync=off shared_buffers=16MB wal_log_hints=on \
  wal_keep_size=64MB wal_retrieve_retry_interval=100ms autovacuum=off
printf '%s\n' "DATA='$here/a/data'" "BIN='$bin'" REPLICATION=user=postgres REWIND=user=postgres COPY_OPTIONS=--no-sync >rejoin.conf
control a start
sql "$a" 'create table orders (id int, note text)'
[[ $scenario != interrupted_* && $scenario != own_files ]] ||
  sql "$a" "create tablespace space location '$here/a/space'; alter table orders set tablespace space"
pg "$bin/pg_basebackup" -p "$a" -D b/data -c fast -R --no-sync -T "$here/a/space=$here/b/space"
configure b "port = $b"
control b start

# Starts each directory of previous data, and succeeds if one has that many rows.
old_data_has() { # ROWS
  local old rows found=1
  control a stop
  for old in a/data.old* a/data/.rejoin-old/*; do
    [ -d "$old" ] || continue
    pg "$bin/pg_ctl" -D "$old" -l old.log -o '-c primary_conninfo=' -s -w start
    rows=$(sql "$a" "select count(*) from orders where note = 'only on a'")
    pg "$bin/pg_ctl" -D "$old" -m immediate -s stop
    [ "$rows" != "$1" ] || found=0
  done
  return "$found"
}

# The primary returns from an older snapshot, so only its standby has the newest rows.
lose_rows_on_source() {
  promote
  rebuild
  control b stop
  cp -a b snapshot
  control b start
  sql "$b" "insert into orders select i, 'only on a' from generate_series(1, 1000) i"
  replicated "$b" "$a"
  control a stop
  control b -m immediate stop
  rm -r b
  mv snapshot b
  control b start
}

standby_ahead() {
  lose_rows_on_source
  rebuild
  follows
  rebuild
  old_data_has 1000
}

standby_overtaken_on_mount_point() {
  control a stop
  mount --bind a/data a/data
  control a start
  lose_rows_on_source
  sql "$b" "insert into orders select i, 'another history' from generate_series(1, 5000) i"
  rebuild
  follows
  rebuild
  [ "$(compgen -G 'a/data/.rejoin-old/*' | wc -l)" = 1 ]
  old_data_has 1000
}

wrong_direction() {
  sql "$b" "alter system set primary_conninfo = ''; select pg_reload_conf()" >/dev/null
  refuses 'the source is a standby' --require base-backup
  refuses 'the source is a standby' --require stop-first
  refuses 'the source is a standby'
  control b stop
  rm b/data/standby.signal
  control b start
  refuses 'this server accepts writes' --require base-backup
  sql "$a" 'insert into orders values (1)'
}

# The planner evaluates the function in the index predicate, which then also sets a trap for the rest of the session.
owner_functions() {
  sql "$a" 'create role app login; grant create on schema public to app'
  sql "$a" "$(
    cat <<'SQL'
create table notes (id int);
create function constant() returns int immutable language sql as 'select 1';
create index on notes (id) where id > constant();
create function record_user() returns int language plpgsql as $$ begin raise warning 'ran as %', current_user; return 1; end $$;
create function on_commit() returns trigger language plpgsql as $$ begin perform public.record_user(); return null; end $$;
create function set_trap() returns int language plpgsql as $$ begin
  if pg_catalog.to_regclass('pg_temp.trap') is null then
    create temp table trap ();
    create constraint trigger trap after insert on trap initially deferred for each row execute function public.on_commit();
    insert into trap default values;
  end if;
  return public.record_user();
end $$;
create function pg_read_binary_file(text, int, int, bool) returns bytea language sql as 'select public.record_user()::text::bytea';
SQL
  )" -U app
  promote
  sql "$a" "insert into notes values (4711);
    alter table notes enable row level security, force row level security;
    create or replace function constant() returns int immutable language plpgsql as 'begin return public.set_trap(); end'" -U app
  control a -m immediate stop
  rejoin
  ! grep -r 'ran as postgres' home/rejoin-saved/*/report.log b.log || false
  grep -q 'ran as app' home/rejoin-saved/*/report.log
  printed '"values" : \["4711"\]'
}

own_listing() { find a/data/{server.*,root.bak,private,log,pipe,"odd 'name'"*,postgresql.conf,base/{pgsql_tmp,notes},global/*.bak} \
  a/{wal,space}/lost+found a/wal/README a/space/PG_12_1 -printf '%p %i %u %m %l %s\n'; }

own_files() {
  local before
  diverge
  control a -m immediate stop
  for node in a b; do install -o postgres -m 400 <(echo "key of $node") $node/data/server.key; done
  install -o postgres -m 600 <(echo 'key of b') b/data/client.key
  install -g postgres -m 640 /dev/null a/data/server.crt
  install -m 600 /dev/null a/data/root.bak
  install -m 600 /dev/null a/data/global/pg_control.bak
  mkdir -m 700 a/data/private a/{wal,space}/lost+found
  pg mkdir logs temporary b/data/log a/space/PG_12_1
  ln -s "$here/logs" a/data/log
  rm -rf a/data/base/pgsql_tmp
  ln -s "$here/temporary" a/data/base/pgsql_tmp
  pg mkfifo a/data/pipe
  pg touch "a/data/odd 'name'"$'\n\xff' a/wal/README a/data/base/notes
  chmod 400 a/data/{postgresql.conf,postgresql.auto.conf,PG_VERSION,global/pg_filenode.map}
  ln -s "$here/a/data" link
  echo "DATA=$here/link" >>rejoin.conf
  before=$(own_listing)
  ./rejoin.sh a 127.0.0.1 "$b" >output 2>&1 # as root
  printed rewinding
  ! printed copying || false
  follows
  [ "$(own_listing)" = "$before" ]
  ! grep -r 'key of b' a || false
  rebuild
  follows
  [ "$(own_listing)" = "$before" ]
  ! grep -r 'key of b' a || false
}

new_host_gets_no_key() {
  promote
  control a stop
  find a/{data,wal} -mindepth 1 -delete
  pg openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=b -keyout b/data/tls.pem -out b/data/server.crt 2>/dev/null
  configure b ssl=on "ssl_key_file = 'tls.pem'" "port = $a"
  rebuild
  follows
  await "$a" 'ssl from pg_stat_ssl where pid = pg_backend_pid()'
  ! grep -rF -e "$(sed -n 3p b/data/tls.pem)" a || false
}

examines_first() {
  local before
  diverge
  install -m 600 b/data/pg_hba.conf{,.bak}
  refuses 'cannot read pg_hba.conf.bak'
  rm b/data/pg_hba.conf.bak
  mount --bind a/data/pg_xact a/data/pg_xact
  refuses 'pg_xact is a mount point'
  umount a/data/pg_xact
  mkdir archive
  printf '1\t0/100\t\n2\t0/200\t\n' >archive/00000003.history
  configure a "restore_command = 'cp $here/archive/%f %p'"
  refuses 'the WAL archive holds timeline 3'
  rm archive/*
  control a stop # fails unless it is still running
  before=$(find a home -printf '%p %C@\n')
  rejoin --dry-run
  printed 'action: rewind'
  rejoin --require base-backup --dry-run
  printed 'action: copy'
  [ "$(find a home -printf '%p %C@\n')" = "$before" ]
  rejoin
  echo COPY_OPTIONS=--no-such-option >>rejoin.conf
  ! rebuild || false
  printed 'started again with its previous data'
  follows
  configure a max_connections=20
  ! rejoin || false
  printed 'failed to start: .*\(insufficient parameter\|max_connections\)'
}

hanging_archiver() {
  configure a archive_mode=on "archive_command = 'sleep 600'"
  control a restart
  sql "$a" 'insert into orders values (1); select pg_switch_wal(); insert into orders values (2)' >/dev/null
  echo ARCHIVE_SECONDS=1 >>rejoin.conf
  diverge
  rejoin
  printed 'the shutdown is waiting for: archiver'
  compgen -G 'home/not-archived-*/0*' >/dev/null
  follows
}

# These stand in front of the programs that rename or delete, and kill the script after the step that "countdown" names.
install_kill_switch() {
  mkdir shims
  cat >shims/mv <<'END'
#!/bin/bash
here=${0%/*/*} program=/usr/bin/${0##*/}
step() {
  read -r left <"$here/countdown"
  echo $((left - 1)) >"$here/countdown"
  [ "$left" != 1 ] || { echo "killed after $program $*" >"$here/killed"; kill -KILL 0; }
}
if [[ $* == *.scratch* || ($program == */find && $* != *-delete*) ]]; then exec "$program" "$@"; fi
if [[ $1 == -t && $# -gt 3 ]]; then # also within a command that renames several files
  "$program" "${@:1:3}" && step "${@:1:3}"
  set -- "${@:1:2}" "${@:4}"
fi
"$program" "$@" && step "$@"
END
  chmod 755 shims/mv
  ln -s mv shims/rm
  ln -s mv shims/find
}

# Kills the script after its first step, then after its second, and so on. Each time, a retry must succeed.
interrupt_each_step() { # PREPARE VERIFY [ARGUMENT...]
  local step
  install_kill_switch
  pg tee a/data/server.key <<<'key of a' >/dev/null
  pg tee b/data/server.key <<<'key of b' >/dev/null
  cp -a a start
  for ((step = 1; ; step++)); do
    "$1"
    pg tee countdown <<<"$step" >/dev/null
    if PATH=$here/shims:$PATH rejoin "${@:3}"; then break; fi
    cut -c 1-200 killed
    rm killed
    rejoin "${@:3}"
    follows
    await "$a" "current_setting('wal_keep_size') = '64MB' and current_setting('synchronous_standby_names') = ''"
    [ "$(cat a/data/server.key; readlink a/data/pg_{wal,tblspc/*})" = "$(printf '%s\n' 'key of a' "$here"/a/{wal,space})" ]
    [ -z "$(find a -name '*.rejoin-*')" ]
    "$2"
    rm -rf a home/* home/.rejoin-*
    cp -a start a
  done
  [ "$step" -gt 15 ]
}

start_a() { control a start; }
wal_is_saved() { control a -m immediate stop && grep -q 'only on a' home/rejoin-saved/diverged-*/report.jsonl; }
old_data_is_kept() { old_data_has 1; }

interrupted_rewind() {
  diverge
  fence
  control a stop
  interrupt_each_step start_a wal_is_saved
}

interrupted_copy() {
  diverge
  fence
  control a stop
  for old in a/{data,wal,space}.old; do # from an earlier rebuild
    pg mkdir -p "$old/files"
    pg tee "$old/.replaced-by-rejoin" <<<redundant >/dev/null
  done
  interrupt_each_step true old_data_is_kept --require base-backup
}

"$scenario"
