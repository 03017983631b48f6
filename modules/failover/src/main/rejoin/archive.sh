# Reads from the WAL archive, and adds what a former primary has not archived.

# Runs archive_command or restore_command as the server does: in the data directory (manual, 25.3.1).
run_wal_command() { # COMMAND FILE PATH SECONDS
  local rest=$1 command="" left=$4
  [ -n "$rest" ] && [ "$left" -gt 0 ] || return
  while [[ $rest == *%?* ]]; do
    command+=${rest%%%*} rest=${rest#*%}
    case $rest in
      p*) command+=$3 ;;
      f*) command+=$2 ;;
      %*) command+=% ;;
      *) command+=%${rest:0:1} ;;
    esac
    rest=${rest:1}
  done
  (cd "$DATA" && as_postgres timeout -k 5 "$left" sh -c "$command$rest") </dev/null 9<&-
}

requested_file='' # the last file that restore_segment was asked for

restore_segment() { # FILE PATH [SECONDS]
  requested_file=$1
  run_wal_command "$(configured restore_command)" "$1" "$2" "${3:-$ARCHIVE_SECONDS}" >/dev/null 2>&1 && [ -s "$2" ]
}

# Prints files that the archive should have.
archived_files() {
  as_rewind 'select last_archived_wal from pg_stat_archiver' 2>/dev/null || true
  printf '%08X.history\n' "$timeline"
  find "$DATA/pg_wal/archive_status" -name '*.done' -printf '%f\n' | sort | sed -n '1s/.done$//p'
}

# Ends the script unless a file that the rewind needs is proved to be lost. restore_command reports a missing file like
# an outage, so it must deliver another file before and after it fails on this one.
require_absent_from_archive() { # FILE
  local other status=0 path=$scratch/probe
  [[ -n $1 && -z $rebuild && -n $REWIND && -n $(configured restore_command) ]] && logs_hints || return 0
  for other in $(archived_files); do
    remove "$path"-*
    restore_segment "$other" "$path-before" || continue
    restore_segment "$1" "$path-needed" || status=$?
    # Higher exit codes mean a timeout or a signal. A partial file means that the transfer failed.
    if ((status > 0 && status < 124)) && [ ! -s "$path-needed" ] && restore_segment "$other" "$path-after"; then return; fi
    break
  done
  fail "restore_command failed for the WAL file $1, which the archive may have. $retry_advice."
}

# A standby starts on the newest timeline in the archive, and fails if that does not contain its own position. Prints
# that cause, or nothing.
why_stray_timeline() { # TIMELINE POSITION
  local newest=$1 end
  while restore_segment "$(printf %08X.history $((newest + 1)))" "$scratch/history-$((newest + 1))" 5 &&
    ((newest < $1 + 100)); do newest=$((newest + 1)); done
  [ "$newest" != "$1" ] || return 0
  end=$(awk -v id="$1" '$1 == id { print $2 }' "$scratch/history-$newest")
  (($(lsn "${end:-0/0}") >= $2)) || echo "the WAL archive holds timeline $newest, so a standby on timeline $1 would not start. \
If a restore test left it there, move the files $(printf %08X "$newest")* out of the archive and out of pg_wal on every node"
}

# Prints the completed, unarchived WAL files from before the divergence. The new primary streamed them and never
# archives them (walreceiver.c, XLogWalRcvClose). Both pg_rewind and a base backup remove them here.
not_archived() {
  local parent theirs own_parent own end file size diverged
  diverged=$(lsn "$(cat "$saved_link/diverged-at" 2>/dev/null || echo $no_end)") # may precede the fork
  size=$(control 'Bytes per WAL segment')
  while read -r parent theirs _ <&3 && read -r own_parent own _ <&4 && [ "$parent" = "$own_parent" ]; do
    end=$(lsn "$theirs")
    [ "$end" -le "$(lsn "$own")" ] || end=$(lsn "$own")
    [ "$end" -le "$diverged" ] || end=$diverged
    for file in "$DATA/pg_wal/archive_status/$(printf %08X "$parent")"*.ready; do
      file=$(basename "$file" .ready)
      # The glob matched nothing, or a crash left an orphan status file (pgarch.c, pgarch_ArchiverCopyLoop).
      is_there "$DATA/pg_wal/$file" || continue
      case $file in
        *.history) echo "$file" ;;
        *) [ $(((16#${file:8:8} << 32) + (16#${file:16:8} + 1) * size)) -gt "$end" ] || echo "$file" ;;
      esac
    done
    [ "$theirs" = "$own" ] || break
  done 3<<<"${their_timelines%"$timeline $no_end"}" 4<<<"$own_timelines"
}

# The new primary may have archived the file already, and archive_command may refuse a duplicate.
is_in_archive() { # FILE SECONDS
  remove "$scratch/archived"
  restore_segment "$1" "$scratch/archived" "$2" && cmp -s "$scratch/archived" "$DATA/pg_wal/$1"
}

# Archives the remaining WAL. Without it, earlier backups cannot be recovered past the failover.
archive_rest() {
  local file files archive_command archive_until=$((SECONDS + ARCHIVE_SECONDS)) aside=$home/not-archived-$system failed=0
  [[ $(configured archive_mode) =~ ^(on|always)$ ]] || return 0
  archive_command=$(configured archive_command)
  [ -z "$(configured archive_library)" ] || archive_command= # a library needs a running server
  read_control
  mapfile -t files < <(not_archived)
  for file in ${files[@]+"${files[@]}"}; do
    if run_wal_command "$archive_command" "$file" "pg_wal/$file" $((archive_until - SECONDS)) ||
      is_in_archive "$file" $((archive_until - SECONDS)); then
      as_postgres mv "$DATA/pg_wal/archive_status/$file".{ready,done}
      continue
    fi
    as_postgres mkdir -p -m 700 "$aside"
    if ! as_postgres cp --reflink=auto "$DATA/pg_wal/$file" "$aside/$file.new" || ! as_postgres mv "$aside/$file"{.new,}; then
      as_postgres rm -f "$aside/$file.new"
      fail "cannot archive $DATA/pg_wal/$file or copy it to $aside. Free disk space, fix \
archive_command, or discard the file by deleting its .ready file in pg_wal/archive_status."
    fi
    failed=$((failed + 1))
  done
  [ ${#files[@]} = "$failed" ] || say "archived $((${#files[@]} - failed)) remaining WAL files"
  [ "$failed" = 0 ] || say "could not archive $failed WAL files. Unless the new primary has archived them, they are missing from the archive. They were saved in $aside"
  [ "$failed" != 0 ] || confirm_archive
}

# Records that this former primary has left no gap in the archive. Failover Dashboard reads the line from the output.
confirm_archive() {
  local file end
  if is_standby || [[ -e $DATA/standby.signal || -z $fork ]]; then return; fi # a standby marks all streamed WAL as archived
  end=$(lsn "$(cat "$saved_link/diverged-at" 2>/dev/null || format_lsn "$fork")")
  for file in "$DATA/pg_wal/$(printf %08X "$(own_timeline)")"*; do
    file=${file##*/}
    [[ $file =~ ^[0-9A-F]{24}$ ]] || continue
    (((16#${file:8:8} << 32) + (16#${file:16:8} + 1) * segment_size <= end)) || break
    [ -e "$DATA/pg_wal/archive_status/$file.done" ] || return 0 # a power failure can lose a .ready file
  done
  say "the WAL segments of timeline $(own_timeline) before $(format_lsn "$end") are archived" | as_postgres tee "$state/.archived" >/dev/null
}
