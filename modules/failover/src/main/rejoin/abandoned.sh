# Keeps abandoned WAL, which is not part of the source's history, out of the archive and out of recovery.

paused_archiver=''

# Marks the abandoned files as archived. One without a status file needs that too, because a later checkpoint would
# queue it (xlogarchive.c, XLogArchiveCheckDone).
withhold_abandoned_wal() {
  local file id end own=0 status=$DATA/pg_wal/archive_status ends=()
  while read -r id end _; do ends[id]=$(lsn "$end"); done <<<"$their_timelines"
  if is history 'diverged|conflict|ahead' && [ -n "$diverged" ]; then own=$(own_timeline); fi
  for file in "$DATA"/pg_wal/0*; do
    file=${file##*/}
    [[ $file =~ ^[0-9A-F]{8}([0-9A-F]{16}|\.history)$ && (-e $status/$file.ready || ! -e $status/$file.done) ]] || continue
    id=$((16#${file:0:8}))
    if [[ $file == *.history ]]; then
      ((id > common_timeline && id <= own)) || continue
    else
      end=$(((16#${file:8:8} << 32) + (16#${file:16:8} + 1) * segment_size))
      ((id < timeline && end > ${ends[id]:-0} || id <= own && end > ${diverged:-0})) || continue
      has_segment "$id $no_end" $((end / segment_size - 1)) || continue
    fi
    as_postgres touch "$status/$file.done" && remove "$status/$file.ready" || return
  done
}

# A shutdown completes the current segment and archives it (xlog.c, ShutdownXLOG). Pausing the archiver, unlike turning
# it off, lets it archive the valid WAL afterward. Only it can do that with archive_library.
pause_archiver() {
  local process
  for process in $(server_children); do
    grep -qsaE '^postgres: (.*: )?archiver( +(archiving|last was|failed on) [^ ]+)? *$' -z "/proc/$process/cmdline" || continue
    # If this script is killed, the watchdog ends a shutdown that would otherwise wait forever.
    # shellcheck disable=SC2016 # the inner shell expands these
    setsid bash -c 'while sleep 1 && grep -qs "^State:.T" "/proc/$2/status"; do
        ! grep -qs "^State:.[^Z]" "/proc/$1/status" || continue
        ! grep -qs ^stopping "$4" || kill -QUIT "$3" "$2"
        kill -CONT "$2"
      done' rejoin-watchdog $$ "$process" "$(postmaster_pid)" "$DATA/postmaster.pid" </dev/null >/dev/null 2>&1 9<&- &
    disown
    if kill -STOP "$process"; then paused_archiver=$process; fi
  done
}

resume_archiver() {
  [ -z "$paused_archiver" ] || kill -CONT "$paused_archiver" 2>/dev/null || true
  paused_archiver=''
}

# Fails if it is unknown which WAL is abandoned. A switchover and an unfenced server stop before any examination.
withhold_after_shutdown() {
  if ! has history; then
    examine_source
    ! is source unreachable && find_fork || return
    if [[ $required == *-stop ]]; then
      diverged=$fork
      [ -n "$fork" ] || { ((source_position > $(checkpoint_lsn))); return; }
    else
      examine_history
    fi
  fi
  [ -n "${diverged-}" ] && withhold_abandoned_wal
}

# Resumes the archiver after the shutdown checkpoint, once only valid WAL is queued. Fails if that cannot happen.
release_archiver() {
  local processes
  [ -n "$paused_archiver" ] && read_control && is_shut_down || return 0
  processes=$(server_processes)
  if (withhold_after_shutdown) 2>/dev/null; then resume_archiver; else [[ $processes == *walsender* ]]; fi
}

# Without the first segment of a new timeline, recovery reads the old timeline's from pg_wal or the archive, and replays
# it past the fork (xlogrecovery.c, XLogFileReadAnyTLI). This installs the files for each fork that lies ahead.
prepare_timeline_switches() {
  local own id end file history
  own=$(own_timeline)
  while read -r id end _ <&3; do
    ((id >= own && id < timeline)) || continue
    end=$(lsn "$end")
    ! has_segment "$their_timelines" $((end / segment_size)) || continue
    fetch_segment $((end / segment_size)) $((end % segment_size + 1)) || continue
    install_segment "$(wal_name "$their_timelines" $((end / segment_size)))"
  done 3<<<"$their_timelines"
  for ((id = own + 1; id <= timeline; id++)); do
    file=$(printf %08X.history "$id")
    [ ! -e "$DATA/pg_wal/$file" ] || continue
    if history=$(timeline=$id primary_history); then
      write_file "$DATA/pg_wal/$file" "$history"
      [ "$(configured archive_mode)" != always ] || as_postgres touch "$DATA/pg_wal/archive_status/$file.ready"
    elif grep -q "^$id\s" <<<"$their_timelines"; then
      fail "cannot read the timeline history of $primary."
    fi
  done
}
