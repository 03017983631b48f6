# Lists the lost transactions and their rows, from the saved WAL and the stopped server.

# Runs an awk program on the saved WAL. For each record it sets xid, at (the LSN), type and, for a change of table rows,
# file (tablespace/database/filenode), block and count. pg_waldump always ends with an error at the end of the WAL.
scan_wal() { # PROGRAM
  # shellcheck disable=SC2016 # awk expands these
  { as_postgres env TZ=UTC LC_ALL=C "$BIN/pg_waldump" -p "$saving/work" -t "$(own_timeline)" -s "$(format_lsn $((first * segment_size)))" \
    -e "$(format_lsn $(((last + 1) * segment_size)))" 2>/dev/null || true; } |
    LC_ALL=C sed '/^rmgr: LogicalMessage/s/; payload (.*//' | # mawk needs minutes to read a line of many megabytes
    (cd "$saving/work" && as_postgres env LC_ALL=C awk -v diverged="$(format_lsn "$diverged")" -v row_limit="$REPORT_ROWS" '
      function found(pattern) { return match($0, pattern) ? substr($0, RSTART, RLENGTH) : "" }
      function digits(text) { gsub(/[^0-9]/, "", text); return text }
      function sortable(lsn, half) { split(lsn, half, "/"); sub(/^0+/, "", half[1]); sub(/^0+/, "", half[2]); return sprintf("x%8s%8s", half[1], half[2]) }
      !/^rmgr: (Heap|Storage|Transaction|LogicalMessage|XLOG)/ { next }
      {
        if (split(found("tx: +[0-9]+, lsn: [0-9A-F]+/[0-9A-F]+, prev [0-9A-F/]+, desc: [A-Z_]+"), word, /,? +/) != 8) next
        xid = word[2]; at = word[4]; type = word[8]; file = ""
        if (type ~ /^((MULTI_)?INSERT|(HOT_)?UPDATE|DELETE)$/) {
          split(found("#0: rel [0-9]+/[0-9]+/[0-9]+ blk [0-9]+"), word, " "); file = word[3]; block = word[5]
          count = type == "MULTI_INSERT" ? digits(found("[0-9]+ tuples|ntuples: [0-9]+")) : 1
        }
      }'"$1")
}

# Writes every commit after the divergence to transactions.jsonl, and prints the first 10,000 (at most 4 MB) and the
# totals. Only open transactions are held in memory. Probes and ANALYZE (pg_statistic, its TOAST table) are left out.
list_transactions() {
  # shellcheck disable=SC2016 # awk expands these
  scan_wal '
    function add(id, name, kind, rows) {
      if (!((id, name) in touched)) { touched[id, name]; files[id] = files[id] " " name }
      counts[id, name, kind] += rows
    }
    # Moves the counts of a transaction to another one, or returns them as JSON.
    function take(id, into, names, n, i, kind, json) {
      n = split(files[id], names, " ")
      for (i = 1; i <= n; i++) {
        json = json sprintf("%s{\"file\":\"%s\",\"inserts\":%.0f,\"updates\":%.0f,\"deletes\":%.0f}", i > 1 ? "," : "", names[i],
          counts[id, names[i], 1], counts[id, names[i], 2], counts[id, names[i], 3])
        for (kind = 1; kind <= 3; kind++) {
          if (into != "") add(into, names[i], kind, counts[id, names[i], kind])
          delete counts[id, names[i], kind]
        }
        delete touched[id, names[i]]
      }
      delete files[id]; delete internal[id]
      return json
    }
    BEGIN { printf "" > "files"; printf "" > "xids"; printf "" > "../transactions.jsonl" }
    # A server that starts again runs without its standbys, so its clients have time to cancel their waits.
    type == "CHECKPOINT_SHUTDOWN" { restarted = 1 }
    type ~ /^COMMIT/ && sortable(at) < sortable(diverged) { restarted = 0 }
    file ~ /\/(2619|2840|3429)$/ || type == "INPLACE" || type == "MESSAGE" && /prefix "failover-dashboard"|message size/ { internal[xid]; next }
    file != "" { add(xid, file, type ~ /INSERT/ ? 1 : type == "DELETE" ? 3 : 2, count); next }
    type ~ /^(COMMIT|ABORT)(_PREPARED)?$/ {
      if (type ~ /PREPARED/) xid = digits(found("_PREPARED [0-9]+"))
      n = split(substr(found("subxacts:[ 0-9]+"), 10), children, " ")
      for (i = 1; i <= n; i++) take(children[i], xid)
      ignored = (xid in internal) && files[xid] == ""
      if (type ~ /ABORT/ || ignored || sortable(at) < sortable(diverged)) { take(xid, ""); next }
      for (i = split(files[xid], changed, " "); i > 0; i--) {
        if (!(changed[i] in all)) { all[changed[i]]; print changed[i] > "files" }
        for (k = 1; k <= 3; k++) add("total", changed[i], k, counts[xid, changed[i], k])
      }
      if (restarted && !kept_running++) print "{\"type\":\"kept_running\"}"
      time = found("[0-9]+-[0-9]+-[0-9]+ [0-9:.]+"); sub(/ /, "T", time)
      line = "{\"type\":\"transaction\",\"xid\":" xid ",\"lsn\":\"" at "\",\"time\":\"" time "Z\",\"changes\":[" take(xid, "") "]}"
      print line > "../transactions.jsonl"
      if (++total <= 10000 && (size += length(line)) <= 4000000) print line
      children[0] = xid
      for (i = 0; i <= n && xids++ < row_limit; i++) print children[i] "\t" xid > "xids"
    }
    END {
      print "{\"type\":\"totals\",\"transactions\":" sprintf("%.0f", total) ",\"changes\":[" take("total", "") "]}"
      print (at == "" ? "0/0" : at) > "end"
      if (xids > row_limit) print "" > "limited"
    }'
}

# Lists where the lost transactions wrote row versions, so that only a rewritten table needs a sequential scan. The source
# of a version is the number of the change that inserted its row: 0 if the row is older, and -1 if the WAL does not tell.
locate_rows() {
  scan_wal '
    function emit(kind, item, source) { print ++number "\t" kind "\t" file "\t" block + 0 "\t" item "\t" xid "\t" source > "changes" }
    function add_version(kind, item, source) { sources[file, block, item] = source; emit(kind, item, source) }
    function end_version(page, item, source) {
      if (!((file, page, item) in sources)) return ((file in created) || (file, page) in copied) ? -1 : 0
      source = sources[file, page, item]; delete sources[file, page, item]
      return source
    }
    BEGIN { while ((getline line < "xids") > 0) { split(line, word, "\t"); lost[word[1]] }; printf "" > "changes" }
    # CREATE TABLE may create its file before it has a transaction ID.
    type == "CREATE" && ((xid in lost) || xid == 0 && sortable(at) >= sortable(diverged)) {
      if (!(n = split(found("(base|pg_tblspc/[0-9]+/[A-Z0-9_]+)/[0-9]+/[0-9]+$"), word, "/"))) next
      file = (n == 3 ? 1663 : word[2]) "/" word[n - 1] "/" word[n]
      created[file]; emit("create", 0, 0)
      next
    }
    file == "" || !(xid in lost) { next }
    { item = digits(found("off:? [0-9]+")) }
    type == "DELETE" {
      source = end_version(block, item)
      if (/flags:? 0x[13579BDF]/) emit("move", 0, source) # XLH_DELETE_IS_PARTITION_MOVE
      else if (source <= 0 && !deleted[file]++) emit("delete", 0, source)
      next
    }
    rows >= row_limit + 0 { print "" > "limited"; emit("limit", 0, 0); exit }
    { rows += count }
    type == "INSERT" { add_version("insert", item, number + 1) }
    type ~ /UPDATE/ {
      page = split(found("#1: rel [0-9/]+ blk [0-9]+"), word, " ") ? word[5] : block
      add_version("update", digits(found("new[ _]off:? [0-9]+")), end_version(page, item))
    }
    # The items are unknown before version 16 and with a full-page image, unless the page is new.
    type == "MULTI_INSERT" {
      n = split(found("offsets: .[0-9, ]+"), word, ",")
      if (/INSERT[+]INIT/) for (i = 1; i <= count + 0; i++) add_version("insert", i, number + 1)
      else if (n) for (i = 1; i <= n; i++) add_version("insert", digits(word[i]), number + 1)
      else { copied[file, block]; emit("copy", 0, number + 1) }
    }'
}

# Writes the names of a database's changed tables, and their lost rows, to work/tables. Values are formatted only by
# output functions, because a user can redefine a cast.
read_tables() { # DATABASE BYTES
  single_user "$1" "$REPORT_SECONDS" -c "rejoin.work=$saving/work" -c "rejoin.bytes=$2" -c lock_timeout=1s -c enable_seqscan=off \
    -c jit=off -c datestyle=ISO -c intervalstyle=postgres -c timezone=UTC -c extra_float_digits=3 -c bytea_output=hex <<'SQL'
create temp table files (file text);
create temp table xids (child bigint, parent bigint);
create temp table changes (number int primary key, kind text, file text, block bigint, item int, child bigint, source int);
create temp table lines (line text);
do $$
declare
  work text := current_setting('rejoin.work');
  room bigint := current_setting('rejoin.bytes');
  rel record; columns record; move record; line text; found_rows text[];
begin
  set local exit_on_error = off; -- it would also end the session at an error that is handled
  foreach line in array '{files,xids,changes}'::text[] loop
    execute format('copy %I from %L', line, work || '/' || line);
  end loop;
  alter table changes add moved boolean default false;
  create index on xids (child);
  create index on changes (file, block, item);
  create index on changes (child, number);
  create index on changes (source);
  -- The id is null if the file was later dropped or replaced.
  create temp table relations as select file, id, pg_partition_root(id) as root
    from (table files union select file from changes where kind = 'create') f,
      pg_filenode_relation(split_part(file, '/', 1)::oid, split_part(file, '/', 3)::oid) id
    where split_part(file, '/', 2)::oid in (0, (select oid from pg_database where datname = current_database()));
  create unique index on relations (file);
  analyze xids, changes, relations;
  -- An update across partitions is logged as a delete and an insert. Triggers and TOAST may write between them.
  for move in select number, child, root from changes join relations using (file) where kind = 'move' order by number loop
    update changes set moved = true, source = (select source from changes where number = move.number) where source = (
      select number from changes c where child = move.child and number > move.number and kind = 'insert'
        and (select root = coalesce(move.root, root) from relations where file = c.file) order by number limit 1);
  end loop;
  -- These transactions may have written versions of older rows, which a later rewrite has made untraceable.
  create temp table untraced as select child, bool_or(kind = 'move') as moved from changes join relations using (file) group by child
    having bool_or(id is null and kind in ('insert', 'update', 'copy')) and bool_or(kind = 'move' or id is null and kind in ('update', 'create'));
  for rel in
    select file, c.oid, nspname, relname, relkind, relisshared, relowner, relforcerowsecurity, f.*,
      creator is not null and relfilenode <> c.oid as rewritten,
      case when relispartition and exists (select from untraced where moved) then 'moved' else 'unknown' end as uncertain
    from relations r join pg_class c on c.oid = id join pg_namespace n on n.oid = relnamespace,
      lateral (select min(child) filter (where kind = 'create') as creator,
        min(number) filter (where kind in ('create', 'delete')) as first_removal from changes where file = r.file) f
    where relkind not in ('i', 'S')
    order by rewritten -- copies of replicated rows must not use up the room
  loop
    select array_agg(attname order by attnum) as names,
           array_agg(attname order by attnum) filter (where attnum = any (conkey) and not exists ( -- part of a key is not unique
             select from pg_attribute g where g.attrelid = rel.oid and g.attnum = any (conkey) and g.attgenerated <> '')) as key,
           string_agg(format('case when num_nulls(t.%1$I) = 0 then concat(t.%1$I) end', attname), ',' order by attnum) as list
    into columns from pg_attribute left join pg_constraint on conrelid = attrelid and contype = 'p'
    where attrelid = rel.oid and attnum > 0 and not attisdropped and attgenerated = '';
    insert into lines values (json_build_object('type', 'table', 'file', rel.file, 'schema', rel.nspname, 'name', rel.relname,
      'database', case when not rel.relisshared then current_database() end, 'columns', columns.names, 'key', columns.key,
      'rewritten', rel.rewritten, 'triggers', array( -- the enabled INSERT triggers
        select tgname from pg_trigger where tgrelid = rel.oid and not tgisinternal and tgenabled = 'O' and tgtype & 4 > 0)));
    continue when rel.relkind <> 'r' or rel.nspname = 'pg_catalog' or columns.list is null;
    begin
      -- The planner runs functions that the table's owner has chosen, such as those in an index predicate. They get only
      -- the owner's privileges, and the rollback undoes whatever they leave behind for the superuser to run.
      create function pg_temp.read_rows(text, boolean, bigint, int, text, boolean, query text, room bigint) returns text[]
        language plpgsql security definer as $function$
        declare line text; result text[] := '{}';
        begin
          for line in execute query using $1, $2, $3, $4, $5, $6 loop
            result := array_append(result, line);
            room := room - octet_length(line);
            exit when room < 0;
          end loop;
          return result;
        end $function$;
      execute format('alter function pg_temp.read_rows owner to %1$s; grant select on %2$s, xids, changes, untraced to %1$s',
        rel.relowner::regrole, rel.oid::regclass);
      if rel.relforcerowsecurity then
        execute format('alter table only %s no force row level security', rel.oid::regclass);
      end if;
      -- ALTER TABLE logs a rewrite as inserts. VACUUM FULL, CLUSTER and SET TABLESPACE log only pages, but keep xmin.
      execute 'select pg_temp.read_rows($1, $2, $3, $4, $5, $6, $7, $8)' into found_rows
        using rel.file, rel.rewritten, rel.creator, rel.first_removal, rel.uncertain,
          (select kind = 'limit' from changes order by number desc limit 1), format($query$
        select json_build_object('type', 'row', 'file', $1, 'xid', v.parent, 'origin', v.origin, 'updated', v.origin in ('updated', 'moved'),
          'values', (select array[%1$s] from only %2$s t where t.ctid = v.tid))
        from (
          select s.tid, x.parent, case
              when c.moved and c.source <= 0 then 'moved'
              when c.source = 0 then 'updated'
              when c.source < 0 or $2 and (select child from changes where number = c.source) = $3 then $5
              when coalesce(c.kind, 'copy') = 'copy' and ($6 or $2 and x.child in (select child from untraced)) then $5
              when c.kind is null or c.source > $4 then 'reinserted'
              else 'inserted' end as origin
          from (
            select ctid, xmin from only %2$s where $2
            union all
            select r.* from (select distinct block from changes where file = $1 and kind in ('insert', 'update', 'copy') and not $2) b,
              lateral (select ctid, xmin from only %2$s where ctid = any (array(
                select format('(%%s,%%s)', b.block, g.item)::tid from generate_series(1, current_setting('block_size')::int / 28) g (item))) offset 0) r
          ) s (tid, writer) join xids x on x.child = s.writer::text::bigint
            left join lateral (
              select m.* from (values (0), ((s.tid::text::point)[1]::int)) i (item), lateral (
                select * from changes where file = $1 and block = (s.tid::text::point)[0]::bigint and item = i.item offset 0) m
              where m.child = x.child and kind in ('insert', 'update', 'copy') order by m.item desc, number desc limit 1) c on true
          where c.kind is not null or $2 and not $6
          order by c.source nulls first, s.tid) v
        $query$, columns.list, rel.oid::regclass), room;
      raise sqlstate 'FD000';
    exception when others or assert_failure then
      if found_rows is null then
        raise warning 'cannot read %: %', rel.oid::regclass, sqlerrm;
        insert into lines values ('{"type":"gap","reason":"unreadable"}');
      end if;
    end;
    foreach line in array coalesce(found_rows, '{}') loop
      room := room - octet_length(line);
      exit when room < 0;
      -- The owner must not be able to report rows for another table.
      insert into lines select line where line::json->>'type' = 'row' and line::json->>'file' = rel.file and line !~ '[\n\r]';
    end loop;
    found_rows := null;
  end loop;
  insert into lines select '{"type":"gap","reason":"row_limit"}' where room < 0;
  execute format($copy$copy lines to %L (format csv, delimiter e'\1', quote e'\2', encoding 'UTF8')$copy$, work || '/tables');
end $$;
SQL
}

list_databases() {
  single_user template1 0 -c "rejoin.work=$saving/work" <<'SQL'
do $$ begin
  execute format($copy$copy (select oid, datname from pg_database union all select 0, 'template1') to %L
    (format csv, delimiter e'\t', quote e'\2')$copy$, current_setting('rejoin.work') || '/databases');
end $$;
SQL
}

gap() { printf '{"type":"gap","reason":"%s"}\n' "$1"; }
logged() { "$@" 2>&1 | as_postgres tee -a "$saving/report.log" >/dev/null; }

# A standby that has not replayed its WAL beyond the fork could follow as it is, but the rows in that WAL could never be
# read again. If they may have been acknowledged, they are worth a rewind, but neither a copy nor a replay delay.
is_worth_rewinding() {
  [[ $required == save-diverged && $action == follow && $(configured recovery_min_apply_delay) == 0 ]] && examine_files &&
    ! has file_obstacle && ! has rewind_obstacle && ! has rewind_delay
}

# Single-user mode replays all local WAL and writes more. A standby then needs a rewind or a copy, so one that a failed
# rebuild would start again is left as it is.
allow_single_user() {
  [ -e "$DATA/standby.signal" ] || is_standby || return 0
  ! is request rebuild && { is history 'diverged|conflict' || is_worth_rewinding; } &&
    (($(lsn "$(control 'Minimum recovery ending location')") <= (last + 1) * segment_size)) && set_standby_signal_aside
}

report_rows() {
  local oid database room=8000000
  if ! locate_rows || ! allow_single_user || ! logged list_databases; then
    gap unreadable
    return
  fi
  [ ! -e "$saving/work/limited" ] || gap row_limit
  while IFS=$'\t' read -r oid database; do
    grep -qF "/$oid/" "$saving/work/files" || continue
    remove "$saving/work/tables"
    if logged read_tables "$database" "$room" && [ -e "$saving/work/tables" ]; then
      as_postgres cat "$saving/work/tables"
      room=$((room - $(stat -c %s "$saving/work/tables")))
    else
      gap unreadable
    fi
  done <"$saving/work/databases"
}

# Prints the lost-transactions report as JSON lines. The WAL is already saved, so a failure here is only a reported gap.
write_report() {
  local segment id end
  id=$(own_timeline)
  printf '{"type":"begin","version":2,"timeline":%d,"scanned_from":"%s","diverged_at":"%s","directory":"%s","bytes":%d,"days":%d,"standby":%s}\n' \
    "$id" "$(format_lsn $((first * segment_size)))" "$(format_lsn "$diverged")" "$(printf %s "$saved" | sed 's/[\\"]/\\&/g')" \
    $(($(kilobytes --exclude=work "$saving") << 10)) "$SAVE_DAYS" "$([ -e "$DATA/standby.signal" ] && echo true || echo false)"
  for ((segment = first; segment <= last; segment++)); do # pg_waldump reads one timeline only
    as_postgres ln -s "../wal/$(wal_name "$own_timelines" "$segment")" "$saving/work/$(wal_name "$id $no_end" "$segment")"
  done
  end=0
  if list_transactions; then end=$(lsn "$(cat "$saving/work/end")"); fi
  if [ $((first * segment_size)) -gt "$diverged" ] || [ "$end" -lt "$(lsn "$(control 'Latest checkpoint location')")" ] ||
    [ $((end / segment_size)) -lt $((last - 1)) ]; then
    gap wal
  fi
  [ ! -s "$saving/work/files" ] || report_rows
  echo '{"type":"end"}'
}
