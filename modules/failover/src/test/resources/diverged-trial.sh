#!/usr/bin/env bash
# diverged-trial.sh SCENARIO PORT PORT: standby b replaces primary a, which has transactions that b lacks. Runs rejoin.sh
# from this directory, writes its output to the file "output", and checks that a becomes a correct standby.
# Run it as a non-root user. PG_BIN selects the PostgreSQL version. Scenarios:
#   interrupted  all kinds of changes are lost; saving fails once, then pg_rewind is killed
#   snapshot     a is restarted from an older snapshot and writes
#   recovering   a is stopped during its crash recovery
#   unfinished   a crashes during its first start after the rewind, before it is consistent
#   rows         the changes in lost-rows.sql are lost; writes what b should hold after a restore to "expected"
#   restore      after rows: applies restore.sql to b twice, and writes its rows to "restored"
#   large        MEGABYTES (1024) of WAL are lost; prints the time, with 256 MB of address space per process
set -euo pipefail
scenario=$1 a=$2 b=$3
here=$(cd "$(dirname "$0")" && pwd)
bin=${PG_BIN:-$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)}
export FAILOVER_REJOIN_CONF=$here/rejoin.conf LC_ALL=C PGUSER=postgres PGHOST=127.0.0.1 PGDATABASE=postgres
cd "$here"

sql() { "$bin/psql" -XAtq -v ON_ERROR_STOP=1 -p "$1" "${@:3}" <<<"$2"; }
start() { "$bin/pg_ctl" -D "$here/$1" -l "$1.log" -w start >/dev/null; }
stop() { "$bin/pg_ctl" -D "$1" -m "$2" -w stop >/dev/null; }
rejoin() { setsid -w ./rejoin.sh a 127.0.0.1 "$b" --require save-diverged >output 2>&1; }
replicated() { # FROM TO
  local i position
  position=$(sql "$1" 'select pg_current_wal_flush_lsn()')
  for ((i = 0; i < 600; i++)); do
    [ "$(sql "$2" "select pg_last_wal_replay_lsn() >= '$position'")" != t ] || return 0
    sleep 0.1
  done
  return 1
}
clean_up() {
  grep -v ^rejoin-report output || true
  for node in a b; do stop $node immediate || true; done
  rm -rf "$(getent passwd "$(id -un)" | cut -d : -f 6)/.rejoin-$(cksum <<<"$here/a" | cut -d ' ' -f 1)"{,.*}
}
trap clean_up EXIT
trap 'echo "failed in line $LINENO"' ERR

all_rows() {
  sql "$1" "select format('select %L, t::text from only %1\$I t order by 2', tablename) from pg_tables
    where schemaname = 'public' and tablename <> 'orders' and tablename !~ '^lost_' order by 1 \gexec
    select tgname, tgenabled from pg_trigger where not tgisinternal order by 1"
}
if [ "$scenario" = restore ]; then
  echo "port = $b" >>b/postgresql.conf
  start b
  # A superuser must not run the code of another table owner by accident.
  sql "$b" "create role app; select format('alter table %I owner to app', tablename) from pg_tables where schemaname = 'public' \gexec"
  ! sql "$b" '\i restore.sql' >output 2>&1 || false
  grep -q 'Log in as the owner' output
  PGOPTIONS=--failover.trust_owner=on sql "$b" '\i restore.sql' >output 2>&1
  PGOPTIONS=--failover.trust_owner=on sql "$b" '\i restore.sql' >second-output 2>&1
  sql "$b" "select format('table %I', tablename) from pg_tables where tablename ~ '^lost_' \gexec" >>output
  all_rows "$b" | sort >restored
  exit
fi

segment_megabytes=1
[ "$scenario" != large ] || segment_megabytes=16
"$bin/initdb" -D a -U postgres -E UTF8 --auth=trust --no-sync --wal-segsize=$segment_megabytes >/dev/null
printf '%s\n' "port = $a" "listen_addresses = '127.0.0.1'" "unix_socket_directories = ''" fsync=off wal_log_hints=on autovacuum=off \
  wal_keep_size=4GB shared_buffers=16MB max_prepared_transactions=2 logging_collector=on wal_retrieve_retry_interval=100ms >>a/postgresql.conf
printf '%s\n' "DATA='$here/a'" "BIN='$bin'" REPLICATION=user=postgres REWIND=user=postgres "SAVE_DIRECTORY='$here/saved'" \
  COPY_OPTIONS=--no-sync >rejoin.conf
start a
sql "$a" "create table orders (id int primary key, note text); insert into orders values (1, 'kept'), (2, 'kept');
  create table other (id int)"
"$bin/pg_basebackup" -p "$a" -D b -c fast -R --no-sync
echo "port = $b" >>b/postgresql.conf
start b

promote() { replicated "$a" "$b" && sql "$b" "select pg_promote(); insert into orders values (3, 'new')" >/dev/null; }

interrupted() {
  sql "$a" "begin; insert into orders values (10, 'begun before the fork'); prepare transaction 'early'"
  promote
  sql "$a" "commit prepared 'early';
    select pg_logical_emit_message(true, 'failover-dashboard', ''); analyze orders;
    begin; insert into orders values (11, 'rolled back'); rollback;
    begin; update orders set note = null where id = 1; delete from orders where id = 2;
      savepoint one; insert into orders values (12, 'rolled back'); rollback to one;
      insert into orders values (13, e'it''s \"é\"\\n\\\\'); commit;
    copy other from program 'seq 3';
    do \$\$ begin raise log 'cause of the crash'; end \$\$;
    create database \"-a b\"" >/dev/null
  sql "$a" 'create table "T x" as select string_agg(md5(i::text), null) as parent from generate_series(1, 500) i' -d "dbname='-a b'"
  stop a immediate

  mkdir -m 500 saved
  ! rejoin || false
  grep -q 'cannot save the diverged WAL.*Nothing was rewound' output
  chmod 700 saved
  mkdir saved/{diverged-20200101T000000Z-{1,2,3},unrelated}
  echo '{"type":"totals","transactions":0,"changes":[]}' >saved/diverged-20200101T000000Z-1/report.jsonl
  echo '{"type":"totals","transactions":5,"changes":[]}' >saved/diverged-20200101T000000Z-2/report.jsonl
  printf '%s\n' '{"type":"totals","transactions":0,"changes":[]}' '{"type":"gap","reason":"wal"}' \
    >saved/diverged-20200101T000000Z-3/report.jsonl
  touch -d '31 days ago' saved/*

  # The file size limit kills the real pg_rewind in the middle of its writes. The script is killed with it.
  mkdir bin
  ln -s "$bin"/{postgres,pg_ctl,pg_controldata,pg_waldump,pg_receivewal,pg_basebackup} bin
  printf '#!/bin/bash\nulimit -c 0 -f 512\n%q "$@"\nkill -KILL 0\n' "$bin/pg_rewind" >bin/pg_rewind
  chmod +x bin/pg_rewind
  echo "BIN='$here/bin'" >>rejoin.conf
  ! rejoin || false
  [ ! -e a/backup_label ]
  ! start a 2>/dev/null || false
  grep -q interrupted-pg_rewind a.log

  ln -sf "$bin/pg_rewind" bin

  # A systemd unit that this user may control through sudo.
  cat >bin/sudo <<END
#!/bin/sh
[ "\$3" != is-active ] || exec echo inactive
echo "\$*" >>'$here/units'
exec '$bin/pg_ctl' -D '$here/a' -l '$here/a.log' -w "\$3"
END
  printf '#!/bin/sh\necho Environment=PGDATA=%s\n' "$here/a" >bin/systemctl
  chmod +x bin/{sudo,systemctl}
  PATH=$here/bin:$PATH rejoin
  grep -q 'systemctl start postgresql' units
  ! grep copying output || false
  grep -q 'cause of the crash' saved/diverged-*/log/*
  grep -q 'begun before the fork' saved/diverged-*/wal/*
  grep -q 'in production' saved/diverged-*/pg_controldata.txt
  [[ -e saved/unrelated && ! -e saved/diverged-20200101T000000Z-1 ]]
  [[ -e saved/diverged-20200101T000000Z-2 && -e saved/diverged-20200101T000000Z-3 ]]
}

# The server commits after a restart, and is then rebuilt beside the data of earlier rebuilds.
restarted() {
  local kind
  promote
  stop a immediate
  start a
  sql "$a" "insert into orders values (4, 'lost')"
  stop a fast
  for kind in unique behind; do
    mkdir "a.old-$kind"
    echo "$kind" >"a.old-$kind/.replaced-by-rejoin"
    touch -d '31 days ago' "a.old-$kind/.replaced-by-rejoin"
  done
  echo REWIND= >>rejoin.conf
  rejoin
  [[ -e a.old-unique && ! -e a.old-behind ]]
}

# Both histories end a segment at the fork, so pg_rewind would find a valid record there and report success.
snapshot() {
  sql "$a" 'select pg_switch_wal()' >/dev/null
  stop a fast
  cp -a a snapshot
  start a
  sql "$a" 'insert into other values (1); checkpoint; select pg_switch_wal()' >/dev/null
  promote
  stop a immediate
  rm -r a
  mv snapshot a
  printf '%s\n' archive_mode=on "archive_command = 'cp %p ../archive/%f'" >>a/postgresql.conf
  start a
  sql "$a" "insert into other values (2); select pg_create_restore_point('wrong history'); checkpoint;
    select pg_switch_wal(); insert into orders values (4, 'late')" >/dev/null
  stop a immediate
  mkdir archive
  rejoin
  ! grep -rq 'wrong history' archive || false
}

recovering() {
  sql "$a" "alter system set max_wal_size = '1GB'; select pg_reload_conf(); insert into other select generate_series(1, 1000000)" >/dev/null
  promote
  sql "$a" "insert into orders values (4, 'lost')"
  stop a immediate
  "$bin/pg_ctl" -D "$here/a" -l a.log -W start >/dev/null
  until grep -qr 'redo starts' a/log; do sleep 0.01; done
  stop a fast
  [[ $("$bin/pg_controldata" a) == *'shut down in recovery'* ]]
  rejoin
}

unfinished() {
  local file offset
  promote
  sql "$a" "insert into orders values (4, 'lost')"
  stop a immediate
  sql "$b" 'checkpoint; select pg_switch_wal(); insert into other values (1); checkpoint' >/dev/null
  IFS='|' read -r file offset < <(sql "$b" 'select * from pg_walfile_name_offset(pg_current_wal_lsn())')
  sql "$b" 'insert into other values (2)'
  # A busy source writes more WAL after pg_rewind has copied the last segment.
  cat >first-start <<END
#!/bin/sh
truncate -s $offset a/pg_wal/$file && truncate -s 1M a/pg_wal/$file
'$bin/pg_ctl' -D '$here/a' -l a.log -o '-c primary_conninfo=' -W start
while [ -e a/backup_label ]; do sleep 0.01; done
'$bin/pg_ctl' -D a -m immediate -w stop
exit 1
END
  echo "START='env -C $here sh first-start'" >>rejoin.conf
  ! rejoin || false
  grep -q rewinding output
  sed -i /^START=/d rejoin.conf
  rejoin
}

rows() {
  mkdir tablespace
  sql "$a" '\i lost-rows.sql' -v replicated=on
  promote
  sql "$a" "create tablespace elsewhere location '$here/tablespace'"
  sql "$a" '\i lost-rows.sql' -v replicated=off
  # A restore leaves the replicated version of a row in place.
  all_rows "$a" | sed -E 's/replacement|REPLICATED/replicated/; s/^(.*)_high\|\(101,/\1_low|(1,/' | sort >expected
  stop a immediate
  rejoin
}

large() {
  local fork
  promote
  fork=$(sql "$a" 'select pg_current_wal_lsn()')
  sql "$a" "do \$\$ declare n int := 10; begin
    while pg_current_wal_insert_lsn() - '$fork' < ${MEGABYTES:-1024} * 1048576.0 loop
      insert into orders select i, repeat('x', 400) from generate_series(n, n + 9) i;
      n := n + 10;
      commit;
    end loop;
    raise notice '% transactions', n / 10 - 1;
  end \$\$"
  stop a fast
  time (ulimit -v 262144 && rejoin)
  grep -E '"(totals|gap)"' output
}

set -E
"$scenario"
replicated "$b" "$a"
contents='select * from orders order by id; select * from other order by id'
[ "$(sql "$a" "$contents")" = "$(sql "$b" "$contents")" ]
