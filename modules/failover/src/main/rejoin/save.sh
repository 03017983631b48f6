# Saves the diverged WAL, the control data and the server log.

save_failed() {
  as_postgres rm -rf "$saving" || true
  fail "cannot save $1 in $SAVE_DIRECTORY. Free disk space, or set SAVE_DIRECTORY in $settings to another directory that \
$owner can write to. Nothing was rewound."
}

# Fails if the segment no longer exists.
save_segment() {
  local file
  file=$(wal_name "$own_timelines" "$1")
  if has_segment "$own_timelines" "$1"; then
    as_postgres cp --reflink=auto "$DATA/pg_wal/$file" "$saving/wal" || save_failed "the WAL file $file"
  else
    restore_segment "$file" "$saving/wal/$file" || { as_postgres rm -f "$saving/wal/$file"; return 1; }
  fi
}

# The logs stay in place, but may be rotated before the incident is reviewed.
save_logs() {
  local file newest=''
  [ "$(configured logging_collector)" != on ] ||
    newest=$(cd "$DATA" && as_postgres find "$(realpath -m -- "$(configured log_directory)")" -maxdepth 1 -type f -printf '%T@ %p\n' |
      sort -n | tail -n 3 | cut -d ' ' -f 2-)
  while IFS= read -r file; do
    if [ ! -f "$file" ] || ! as_postgres test -r "$file"; then continue; fi
    as_postgres tail -c 16M "$file" | as_postgres tee "$saving/log/${file##*/}" >/dev/null || return
  done < <(printf '%s\n' "$newest" "$debian_log" "$DATA"/{*.log,logfile})
}

# Deletes only WAL without commits. This host cannot know whether a user has reviewed the others.
expire_saved() {
  [ ! -d "$SAVE_DIRECTORY" ] ||
    as_postgres find "$SAVE_DIRECTORY" -mindepth 1 -maxdepth 1 -name 'diverged-*Z-*' -mmin "+$((SAVE_DAYS * 1440))" \
      -exec grep -qs '^{"type":"totals","transactions":0,' {}/report.jsonl \; \
      ! -exec grep -q '^{"type":"gap"' {}/report.jsonl \; -exec rm -rf {} +
}

# Saves what pg_rewind would destroy, and links it as $saved_link. Its file no-rewind says why that is incomplete.
save_diverged() {
  local first last no_rewind='' saving=$SAVE_DIRECTORY/incomplete-${state##*-} saved
  last=$(last_segment)
  [ "$diverged" -le $(((last + 1) * segment_size)) ] || return 0 # it is merely behind
  expire_saved || say "warning: cannot delete expired data in $SAVE_DIRECTORY"
  { as_postgres rm -rf "$saving" && as_postgres mkdir -p -m 700 "$saving"{,/wal,/log,/work}; } || save_failed 'the diverged WAL'
  # Transactions that committed after the fork may have begun before it.
  for ((first = last + 1; first > 1 && first * segment_size > diverged - (64 << 20); first--)); do
    save_segment $((first - 1)) || break
  done
  if ((first * segment_size > diverged)); then
    [ "$action" = copy ] || require_absent_from_archive "$requested_file"
    no_rewind="$DATA lacks WAL that it wrote after the timeline fork"
  fi
  {
    as_postgres cp "$DATA/global/pg_control" "$saving" && as_postgres tee "$saving/pg_controldata.txt" <<<"$controlled" >/dev/null &&
      as_postgres find "$DATA/pg_wal/" -maxdepth 1 -name '*.history' -exec cp -t "$saving/wal" {} + &&
      format_lsn "$diverged" | as_postgres tee "$saving/diverged-at" >/dev/null &&
      { [ -z "$no_rewind" ] || as_postgres tee "$saving/no-rewind" <<<"$no_rewind" >/dev/null; }
  } || save_failed 'the control data'
  save_logs || save_failed 'the server log'
  saved=$SAVE_DIRECTORY/diverged-$(date -u +%Y%m%dT%H%M%SZ)-$$
  write_report | as_postgres tee "$saving/report.jsonl" >/dev/null || save_failed 'the report'
  remove_temporary_settings
  {
    as_postgres rm -rf "$saving/work" && find "$saving" -exec "${flush[@]}" {} + && as_postgres mv "$saving" "$saved" && "${flush[@]}" "$SAVE_DIRECTORY"
  } || save_failed 'the diverged WAL'
  as_postgres ln -sfn "$saved" "$saved_link"
}

# Failover Dashboard reads the report from the output.
send_report() {
  say "saved the diverged WAL, control data and server log in $(readlink "$saved_link") \
($(($(kilobytes "$saved_link/") >> 10)) MB, kept for at least $SAVE_DAYS days; with lost commits, until you delete it)"
  [ ! -t 1 ] || return 0
  exec 2>&1 # ssh could otherwise mix later errors into these lines
  as_postgres env LC_ALL=C sed 's/^/rejoin-report: /' "$saved_link/report.jsonl"
}
