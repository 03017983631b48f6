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
  if is_standby && [ -e "$DATA/standby.signal" ]; then recover_standby; else single_user template1 0 -c lc_messages=C </dev/null; fi
}

stage_links() {
  local link staged mode
  mode=$(stat -c %a "$DATA") # pg_rewind derives the mode of new files from it
  for link in "${!places[@]}"; do
    staged=${places[$link]}/.rejoin-new
    as_postgres mkdir -m "$mode" "$staged" &&
      database_tree "$link" -type d -print0 | (cd "$staged" && as_postgres xargs -0r mkdir -m "$mode") &&
      database_tree "$link" -type f -user "$owner" \( -perm -u=rw -o -exec chmod u+rw {} \; \) -exec cp -l --parents -t "$staged" {} + || return
  done
  staged=$DATA/.rejoin-new
  for link in "${!places[@]}"; do
    [ "$link" = . ] || as_postgres ln -s "${places[$link]}/.rejoin-new" "$staged/$link" || return
  done
  as_postgres tee "$staged/PG_VERSION" <<<"$version" >/dev/null &&
    setting restore_command "$(configured restore_command)" | as_postgres tee "$staged/postgresql.conf" >/dev/null
}

# Sets rewind_obstacle if it fails.
run_pg_rewind() {
  local options=(--no-ensure-shutdown --progress) output status=0
  [ -z "$(configured restore_command)" ] || options+=(--restore-target-wal)
  say "rewinding $DATA"
  { sync "$state" && mark_unusable; } || fail "cannot write the rewind marker to $DATA/PG_VERSION. Free disk space. Nothing was rewound."
  output=$(cd "$DATA" && as_postgres env LC_ALL=C "$BIN/pg_rewind" -D "$DATA/.rejoin-new" --source-server="$timeouts $REWIND $address" \
    "${options[@]}" 2>&1) || status=$?
  grep -vE 'copied$|: reading ' <<<"$output" || true
  [ "$status" != 0 ] || return 0
  # pg_rewind prints how much it needs to copy before it changes the first file.
  if [ "$status" = 1 ] && [[ $output != *'need to copy'* && $output != *copied* ]]; then mark_usable; fi
  fact[rewind_obstacle]="pg_rewind failed: $(sed -nE 's/^pg_rewind: (error|fatal): //p' <<<"$output" | tail -n 1)"
}

# Updates the facts with the result.
rewind() {
  prepare_places
  if ! await_checkpoint; then
    fact[rewind_obstacle]="$primary has not completed a checkpoint since its promotion"
  elif ! finish_crash_recovery; then
    fact[rewind_obstacle]='crash recovery failed'
  elif ! stage_links; then
    fact[rewind_obstacle]="hard links cannot be created in $DATA"
  else
    run_pg_rewind
  fi
  if has rewind_obstacle; then
    remove_staging
    identify >/dev/null || fail "$primary stopped responding during the rejoin."
    examine_data
    return
  fi
  old_data=useless
  install_staged
  fact[role]=standby fact[history]=contained
  withhold_abandoned_wal # pg_rewind keeps the segment with the fork, but not its status file
  ! finds_wal || return 0
  mark_unusable
  set_data broken "lacks WAL that $primary has removed"
}
