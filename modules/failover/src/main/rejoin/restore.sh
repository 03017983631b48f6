# Fills the staging directories from the user's backup, and verifies that the restored server catches up.

restore_marker=.restored-by-rejoin # holds the primary's timeline until a restored server streams
restore_error=''

# Prints why RESTORE cannot be used, or nothing if it can.
why_not_restorable() {
  if is_unfinished_restore && [ -z "$restore_target" ] && ! is_restored; then
    echo 'an earlier restore was interrupted'
  elif [[ $RESTORE != *%p* ]]; then
    echo "RESTORE in $settings lacks %p, so it could overwrite the old data"
  else
    why_not_relocatable
  fi
}

why_not_relocatable() {
  if [[ ${!places[*]} == *pg_tblspc* && $RESTORE_TABLESPACE != *%p* ]]; then
    echo "RESTORE_TABLESPACE in $settings lacks %p, so the old tablespaces could be overwritten"
  elif [[ $COPY_OPTIONS =~ (^| )(-T|--tablespace-mapping|--waldir) ]]; then
    echo 'COPY_OPTIONS relocates directories'
  elif [[ $(configured recovery_min_apply_delay) == [1-9]* ]]; then
    echo 'recovery_min_apply_delay would keep the server from catching up'
  fi
}

# Any promotion since the restore invalidates the marker.
is_unfinished_restore() { [ -e "$DATA/standby.signal" ] && grep -qsx "$timeline" "$DATA/$restore_marker"; }

# Runs RESTORE. The directories are passed as arguments, so that the shell does not interpret their names.
run_restore() {
  local link option reference="\"\$1\"" command directories=("$DATA/.rejoin-new")
  command=${RESTORE//\%p/$reference}
  reference="\"\$RESTORE_TARGET\""
  [ -z "$restore_target" ] || command=${command//\%t/$reference}
  for link in "${!places[@]}"; do
    [[ $link == pg_tblspc/* ]] || continue
    directories+=("${places[$link]}/.rejoin-new")
    option=${RESTORE_TABLESPACE//\%o/${link#*/}} reference="\"\${${#directories[@]}}\""
    command+=" ${option//\%p/$reference}"
  done
  as_postgres mkdir -m 700 "${directories[@]}" &&
    as_postgres env RESTORE_TARGET="$restore_target" timeout -k 10 "$RESTORE_SECONDS" bash -o pipefail -c "$command" restore "${directories[@]}" </dev/null 9<&-
}

# Prints why the restored files must not replace the old data, or nothing if they may.
why_restore_unusable() {
  local link restored=$DATA/.rejoin-new
  if ! grep -qsx "$version" "$restored/PG_VERSION" || ! DATA=$restored read_control; then
    echo "RESTORE left no PostgreSQL $version data directory in $restored"
  elif [ "$(control 'Database system identifier')" != "$system" ]; then
    echo 'the backup belongs to another cluster'
  elif [ -L "$restored/pg_wal" ]; then
    echo 'RESTORE made pg_wal a link instead of a directory'
  else
    for link in "${!places[@]}"; do
      if [[ $link != pg_tblspc/* ]] || [ "$restored/$link" -ef "${places[$link]}/.rejoin-new" ]; then continue; fi
      echo "RESTORE did not relocate tablespace ${link#*/}"
      return
    done
  fi
}

# Gives the restored files the layout that pg_basebackup would have created.
prepare_restored() {
  local restored=$DATA/.rejoin-new lines
  as_postgres chmod go-w,o-rx "$restored" && as_postgres mkdir -p "$restored/pg_wal/archive_status" &&
    as_postgres rm -f "$restored"/{recovery.signal,postmaster.pid} || return
  as_postgres mv -T "$restored/pg_wal" "${places[pg_wal]}/.rejoin-new" || return
  # pgBackRest writes the directory's temporary name into restore_command.
  lines=$(as_postgres cat "$restored/postgresql.auto.conf" 2>/dev/null || true)
  lines=${lines//"$restored"/"$DATA"}
  backup_restore_command=$(grep '^restore_command *=' <<<"$lines" || true)
  as_postgres tee "$restored/postgresql.auto.conf" <<<"$lines" >/dev/null &&
    as_postgres tee "$restored/$restore_marker" <<<"$timeline" >/dev/null && sync -f "$restored"
}

# Fills the staging directories from the user's backup. On failure, removes them and sets restore_error.
restore_backup() {
  local status=0
  [ -n "$RESTORE" ] && [ -z "$restore_error" ] || return
  restore_error=$(why_not_restorable)
  [ -z "$restore_error" ] || return
  say "restoring a backup to $DATA/.rejoin-new"
  restore_started=$SECONDS
  run_restore || status=$?
  case $status in
    0) restore_error=$(why_restore_unusable) ;;
    124) restore_error="RESTORE took more than $RESTORE_SECONDS s" ;;
    *) restore_error="RESTORE failed with exit code $status" ;;
  esac
  [ -n "$restore_error" ] || prepare_restored || restore_error='the restored files could not be prepared'
  [ -n "$restore_error" ] || return 0
  remove_staging
  return 1
}

# Prints the PID of the WAL receiver if the server is consistent and streams the primary's timeline. It reads /proc,
# because this script has no login on the local server.
streaming_receiver() {
  local process position
  grep -qsE '^(ready|standby) *$' "$DATA/postmaster.pid" || return 0
  while IFS=/ read -r _ _ process _; do
    as_postgres test "/proc/$process/cwd" -ef "$DATA" || continue
    if [ -z "$(as_postgres find "/proc/$process/fd" -lname "*/$(printf %08X "$timeline")????????????????" 2>/dev/null)" ]; then
      # A primary that is idle at the start of a segment has nothing to send.
      read -r _ _ position _ < <(as_upstream IDENTIFY_SYSTEM) || continue
      (($(lsn "$position") % $(control 'Bytes per WAL segment') == 0)) || continue
    fi
    echo "$process"
  done < <(grep -lsaE '^postgres: (.*: )?walreceiver' /proc/[0-9]*/cmdline)
}

# A server that cannot use the primary's WAL restarts its receiver again and again, so the same receiver must be found
# several times.
streams_steadily() {
  local receiver
  receiver=$(streaming_receiver)
  [ -n "$receiver" ] || return
  if [ "$receiver" = "${last_receiver-}" ]; then receiver_repeats=$((receiver_repeats + 1)); else last_receiver=$receiver receiver_repeats=0; fi
  [ "$receiver_repeats" -ge 2 ]
}

# Waits until the restored server passes the test, and sets restore_error if it does not.
await_recovery() { # PID_OF_START_COMMAND TEST
  local segment newest='' advanced=$SECONDS
  read_control
  while sleep 1; do
    ! "$2" || return 0
    segment=$(find "$DATA/pg_wal/archive_status" -printf '%f\n' 2>/dev/null | grep -oE '^[0-9A-F]{24}' | LC_ALL=C sort | tail -n 1 || true)
    [ "$segment" = "$newest" ] || newest=$segment advanced=$SECONDS
    if [ ! -d "/proc/$1" ] && ! is_running; then
      restore_error='the restored server stopped during recovery'
    elif ((RESTORE_STALL_SECONDS > 0 && SECONDS - advanced > RESTORE_STALL_SECONDS)); then
      restore_error="the restored server got no WAL${newest:+ after $newest} for $RESTORE_STALL_SECONDS s"
    elif ((RESTORE_SECONDS > 0 && SECONDS - restore_started > RESTORE_SECONDS)); then
      restore_error="the restored server did not catch up within $RESTORE_SECONDS s"
    else
      continue
    fi
    return 0
  done
}

# Starts the restored server, and stops it again with restore_error set unless it catches up.
catch_up() {
  local starter
  if [[ -n $backup_restore_command && -z $(configured restore_command) ]]; then
    add_temporary_setting "$backup_restore_command"
  fi
  find_fork || fail "cannot read the timeline history of $primary."
  prepare_timeline_switches
  start_server 9<&- & # systemd may wait forever for a server that lacks WAL
  starter=$!
  await_recovery "$starter" streams_steadily
  [ -z "$restore_error" ] || stop_server
  wait "$starter" || true
  remove_temporary_settings
  [ -n "$restore_error" ] || remove "$DATA/$restore_marker"
}
