# Runs pg_rewind on hard links to the database files. It would otherwise overwrite or delete the node's own files, and
# fail halfway on one that it cannot write.

# Single-user mode rejects a standby. This server accepts no clients, gets no new WAL and stays on its timeline, because
# it would refuse to start on one that forks before its position.
recover_standby() {
  local status=0 mode=fast options
  options=$(printf -- '-c %q ' "config_file=$config" listen_addresses= "unix_socket_directories=$scratch" ssl=off hot_standby=on \
    primary_conninfo= restore_command= archive_cleanup_command= recovery_target_timeline=current archive_mode=off \
    wal_keep_size=1000TB logging_collector=off log_destination=stderr lc_messages=C)
  as_postgres cp -p "$DATA/postmaster.opts" "$scratch" || true # pg_ctl restart must not reuse these options
  as_postgres "$BIN/pg_ctl" -D "$DATA" -l "$scratch/recovery.log" -o "$options" -s -w -t 3600 start 9<&- || status=1 mode=immediate
  as_postgres cp -p "$scratch/postmaster.opts" "$DATA" || true
  ! is_running || as_postgres "$BIN/pg_ctl" -D "$DATA" -m "$mode" -s -w -t 3600 stop || status=1
  cat "$scratch/recovery.log"
  return "$status"
}

# pg_rewind would do this itself, but the staging directory lacks the configuration.
finish_crash_recovery() {
  read_control
  ! is_shut_down || return 0
  if is_standby && [ -e "$DATA/standby.signal" ]; then recover_standby; return; fi
  # The report may have crashed on a standby.
  { [ ! -e "$DATA/standby.signal" ] || set_standby_signal_aside; } && single_user template1 0 -c lc_messages=C </dev/null &&
    remove_temporary_settings
}

stage_links() {
  local link staged mode
  mode=$(stat -c %a "$DATA") # pg_rewind derives the mode of new files from it
  for link in "${!places[@]}"; do
    staged=${places[$link]}/.rejoin-new
    as_postgres mkdir -m "$mode" "$staged" &&
      database_tree "$link" -type d -print0 | (cd "$staged" && as_postgres xargs -0r mkdir -m "$mode") &&
      database_tree "$link" -type f -user "$owner" \( -perm -600 -o -exec chmod u+rw {} \; \) -exec cp -l --parents -t "$staged" {} + || return
  done
  staged=$DATA/.rejoin-new
  for link in "${!places[@]}"; do
    [ "$link" = . ] || as_postgres ln -s "${places[$link]}/.rejoin-new" "$staged/$link" || return
  done
  as_postgres tee "$staged/PG_VERSION" <<<"$version" >/dev/null &&
    setting restore_command "$(configured restore_command)" | as_postgres tee "$staged/postgresql.conf" >/dev/null
}

run_pg_rewind() {
  local options=(--no-ensure-shutdown --progress) output status=0
  [ -z "$(configured restore_command)" ] || options+=(--restore-target-wal)
  say "rewinding $DATA"
  { record_rewind && mark_unusable; } || fail "cannot write the rewind marker to $DATA/PG_VERSION. Free disk space. Nothing was rewound."
  output=$(cd "$DATA" && as_client "$REWIND" env LC_ALL=C PGOPTIONS="$(without_timeouts)" "$BIN/pg_rewind" -D "$DATA/.rejoin-new" \
    --source-server="$timeouts $REWIND $address" "${options[@]}" 2>&1) || status=$?
  grep -vE 'copied$|: reading ' <<<"$output" || true
  [ "$status" != 0 ] || return 0
  # pg_rewind prints how much it needs to copy before it changes the first file.
  if is data usable && [[ $status == 1 && $output != *'need to copy'* && $output != *copied* ]]; then mark_usable; fi
  [[ ! $output =~ could\ not\ restore\ file\ \"([0-9A-F]{24})\" ]] || require_absent_from_archive "${BASH_REMATCH[1]}"
  step_failed pg_rewind "${output:-exit code $status}"
}

# Recovery starts at the last common checkpoint. pg_rewind deletes local WAL from there that the source has removed, but
# both servers had the same WAL before the fork. The source then needs only the WAL since the fork, as a slot retains it.
keep_common_wal() {
  local start segment file staged=${places[pg_wal]}/.rejoin-new
  start=$(backup_start "$DATA/.rejoin-new")
  [ -n "$start" ] || return 0
  for ((segment = $(lsn "$start") / segment_size; segment < fork / segment_size; segment++)); do
    file=$(wal_name "$their_timelines" "$segment")
    # pg_rewind empties a file before it copies it, and the source may have removed it in between.
    [[ ! -e $staged/$file && $(stat -c %s "$DATA/pg_wal/$file" 2>/dev/null) == "$segment_size" ]] || continue
    has_segment "$their_timelines" "$segment" || continue
    as_postgres ln "$DATA/pg_wal/$file" "$staged/$file"
    as_postgres touch "$staged/archive_status/$file.done"
  done
  "${flush[@]}" "$staged"{,/archive_status}
}

# Sets rewind_obstacle if the output proves that no rewind can succeed, and otherwise rewind_delay.
step_failed() { # STEP OUTPUT
  local kind=rewind_delay
  ! proves_rewind_impossible "$2" || kind=rewind_obstacle
  fact[$kind]="$1 failed: $(first_error "$2")"
}

# Updates the facts with the result.
rewind() {
  local output
  prepare_places
  if is data rewinding; then undo_partial_rewind; fi
  if ! output=$(await_checkpoint 2>&1); then
    fact[rewind_delay]="waiting for a checkpoint on $primary failed: $(first_error "$output")"
  elif ! output=$(finish_crash_recovery 2>&1); then
    step_failed 'crash recovery' "$output"
  elif ! output=$({ export LC_ALL=C; stage_links && copy_rewind_inputs; } 2>&1); then
    step_failed "linking the files of $DATA" "$output"
  else
    run_pg_rewind
  fi
  if has rewind_obstacle || has rewind_delay; then
    remove_temporary_settings
    remove_staging
    examine_data
    return
  fi
  keep_common_wal
  old_data=useless
  install_staged
  fact[data]=usable fact[role]=standby fact[history]=contained
  withhold_abandoned_wal # pg_rewind keeps the segment with the fork, but not its status file
  ! finds_wal || return 0
  mark_unusable
  set_data broken "lacks WAL that $primary has removed"
}
