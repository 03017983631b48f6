# Reads the timelines and the WAL of both servers, and finds where they differ.

no_end=7FFFFFFF/FFFFFFFF # the end of a current timeline
record_header=24         # bytes, including the checksum of the whole record (xlogrecord.h)
fork=''

# An LSN as a number.
lsn() { [[ $1 =~ ^[0-9A-F]+/[0-9A-F]+$ ]] && echo $((16#${1%/*} << 32 | 16#${1#*/})); }
format_lsn() { printf '%X/%X' $(($1 >> 32)) $(($1 & 0xFFFFFFFF)); }
checkpoint_lsn() { lsn "$(control 'Latest checkpoint location')"; }
backup_start() { as_postgres sed -n 's/^START WAL LOCATION: \([^ ]*\).*/\1/p' "$1/backup_label" 2>/dev/null || true; }

# Prints the local timeline. Until its first checkpoint, a promoted server shows it only in the recovery end location.
own_timeline() {
  local checkpoint recovery
  checkpoint=$(control "Latest checkpoint's TimeLineID") recovery=$(control "Min recovery ending loc's timeline")
  echo $((checkpoint > recovery ? checkpoint : recovery))
}

# Reads both timeline histories as lines of "TIMELINE END". Sets fork to the LSN at which they part, if they do.
find_fork() {
  local id end own_id own_end
  read_control
  segment_size=$(control 'Bytes per WAL segment') fork='' their_timelines='' common_timeline=0
  [ "$timeline" = 1 ] || their_timelines=$(primary_history | grep /)$'\n' || return
  their_timelines+="$timeline $no_end"
  own_timelines=$(
    as_postgres cat "$DATA/pg_wal/$(printf %08X "$(own_timeline)").history" 2>/dev/null | grep / || true # timeline 1 has none
    echo "$(own_timeline) $no_end"
  )
  while read -r id end _ <&3 && read -r own_id own_end _ <&4 && [ "$id" = "$own_id" ]; do
    fork=$(($(lsn "$end") < $(lsn "$own_end") ? $(lsn "$end") : $(lsn "$own_end")))
    common_timeline=$id
    [ "$end" = "$own_end" ] || break
  done 3<<<"$their_timelines" 4<<<"$own_timelines"
  [ "$fork" != "$(lsn $no_end)" ] || fork=
}

# The segment in which a timeline ends belongs to the next timeline (xlog.c, XLogInitNewTimeline).
wal_name() { # TIMELINES SEGMENT
  local id end
  while read -r id end _; do
    (((16#${end%/*} << 32 | 16#${end#*/}) < ($2 + 1) * segment_size)) || break
  done <<<"$1"
  printf %08X%08X%08X "$id" $(($2 * segment_size >> 32)) $(($2 * segment_size % (1 << 32) / segment_size))
}

# A preallocated segment has a different page address, or none (xlog_internal.h, XLogPageHeaderData).
has_segment() { # TIMELINES SEGMENT
  { [ "$(od -An -t u8 -j 8 -N 8 "$DATA/pg_wal/$(wal_name "$1" "$2")")" -eq $(($2 * segment_size)) ]; } 2>/dev/null
}

last_segment() {
  local last=$(($(checkpoint_lsn) / segment_size))
  while has_segment "$own_timelines" $((last + 1)); do last=$((last + 1)); done
  echo "$last"
}

# Prints a position within the last local WAL record. A standby may have acknowledged more than it has replayed.
wal_end() {
  local last record replayed=0/0
  [ -e "$DATA/backup_label" ] || replayed=$(control 'Minimum recovery ending location') # a copy has yet to reach it
  last=$(last_segment)
  record=$({ as_postgres env LC_ALL=C "$BIN/pg_waldump" "$DATA/pg_wal/$(wal_name "$own_timelines" "$last")" 2>/dev/null || true; } |
    grep -a '^rmgr: ' | tail -n 1 | sed -E 's/, prev .*//; s/.* lsn: //') || true
  # A copy that crashed before it was consistent has no backup_label, and still lacks the WAL up to that position.
  if [[ -z $fork && -n $record ]] && (($(lsn "$replayed") <= source_position)); then replayed=0/0; fi
  printf '%s\n' $((last * segment_size + 1)) $(($(lsn "${record:-0/0}") + record_header)) $(($(checkpoint_lsn) + record_header)) \
    "$(lsn "$replayed")" | sort -n | tail -n 1
}

# Checks for WAL that wal_end does not cover: that of a timeline which the standby has not begun to replay.
has_later_timeline() {
  local files=("$DATA"/pg_wal/0???????????????????????) name
  name=${files[-1]##*/}
  [[ $name =~ ^[0-9A-F]{24}$ ]] && ((16#${name:0:8} > $(own_timeline)))
}

# Copies the start of a segment from the source, or else from the archive, to $scratch/source-wal.
fetch_segment() { # SEGMENT BYTES
  local name file output present directory=$scratch/received
  name=$(wal_name "$their_timelines" "$1")
  remove "$directory" "$scratch/source-wal"
  as_postgres mkdir "$directory"
  # pg_receivewal starts after the last file in its directory. Without a slot, it never acknowledges a commit.
  as_postgres truncate -s "$segment_size" "$directory/$(wal_name "$((16#${name:0:8})) $no_end" $(($1 - 1)))"
  if output=$(as_client "$REPLICATION" env LC_ALL=C timeout --foreground 600 "$BIN/pg_receivewal" -w -d "$timeouts $upstream application_name=rejoin.sh" \
    -D "$directory" --no-loop --no-sync --endpos="$(format_lsn $(($1 * segment_size + $2 - 1)))" 2>&1); then
    for file in "$directory/$name"{,.partial}; do
      if [ -e "$file" ] && as_postgres ln "$file" "$scratch/source-wal"; then return; fi
    done
  fi
  # The source names a segment that it has removed. Any other error may be temporary, and must not cause a full copy.
  if [[ $output == *"$name has already been removed"* ]]; then present=f; else present=$(source_has_wal "$name"); fi
  if [[ -z $rebuild && ($present == t || (-z $present && $output != *'termination of replication stream'*"$name"*)) ]]; then
    fail "cannot copy the WAL file $name from $primary to $scratch: $(head -n 1 <<<"$output")."
  fi
  restore_segment "$name" "$scratch/source-wal"
}

# Puts the segment that fetch_segment has copied into pg_wal.
install_segment() { # FILE
  local new=$DATA/pg_wal/xlogtemp.0
  { as_postgres cp "$scratch/source-wal" "$new" && "${flush[@]}" "$new" && as_postgres mv "$new" "$DATA/pg_wal/$1"; } ||
    fail "cannot write $DATA/pg_wal/$1. Free disk space."
}

# Timelines do not prove a common history, because a server can be restarted from an older snapshot. This compares the
# WAL backwards from END, and sets diverged to the first difference, or to END. It fails unless it found equal WAL.
compare_wal() { # END
  local segment bytes offset own
  diverged=$1
  [ "$1" != "${proved_end-}" ] || return 0
  local compared=0
  for ((segment = (diverged - 1) / segment_size; segment > 0 && compared < 65536; segment--)); do
    bytes=$((diverged - segment * segment_size))
    [ "$bytes" -le "$segment_size" ] || bytes=$segment_size
    own=$DATA/pg_wal/$(wal_name "$own_timelines" "$segment")
    if ! has_segment "$own_timelines" "$segment"; then
      remove "$scratch/own-wal"
      restore_segment "${own##*/}" "$scratch/own-wal" || break
      own=$scratch/own-wal
    fi
    fetch_segment "$segment" "$bytes" || break
    if cmp -s -n "$bytes" "$scratch/source-wal" "$own"; then
      compared=$((compared + bytes))
      continue
    fi
    read -r offset _ < <(cmp -l -n "$bytes" "$scratch/source-wal" "$own" 2>/dev/null) || offset=1
    compared=$((offset - 1)) diverged=$((segment * segment_size + offset - 1))
  done
  [ "$compared" -gt 40 ] || return # the header of a segment is the same in every history
  [ "$diverged" != "$1" ] || proved_end=$1
}

# Checks that the WAL needed for recovery exists locally or on the primary. pg_rewind succeeds without it: it deletes
# most files that the primary has removed (parsexlog.c, findLastCheckpoint), and does nothing on a standby that is
# merely too far behind.
finds_wal() {
  local start segment file needed=''
  [ -z "$(configured restore_command)" ] || return 0
  read_control
  start=$(backup_start "$DATA")
  start=$(lsn "${start:-$(control "Latest checkpoint's REDO location")}")
  for ((segment = start / segment_size; ; segment++)); do
    file=$(wal_name "$their_timelines" "$segment")
    has_segment "$their_timelines" "$segment" || break
    needed=$file
  done
  [ "${needed:0:8}" = "${file:0:8}" ] || needed=$file # the timeline changed, or there is no local WAL
  [ "$(source_has_wal "$needed")" != f ]
}
