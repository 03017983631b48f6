#!/usr/bin/env bash
# rejoin.sh NODE PRIMARY_HOST PRIMARY_PORT [APPLICATION_NAME]: makes this host's PostgreSQL server a standby of the
# given primary. APPLICATION_NAME is its name in synchronous_standby_names and defaults to NODE.
# Run it on the database host, as postgres or root; see docs/operations/rejoin.md. It uses pg_rewind if possible, and otherwise
# takes a base backup next to the old data. With --require base-backup at the end it always takes one, and also accepts
# an empty, damaged or outdated data directory. Put settings in /etc/failover-rejoin.conf, as NAME='value':
CLUSTER=                                # Debian: version/name, such as 15/main; required if there are several
DATA=                                   # data directory, if it is not in the Debian or RHEL default location
BIN=                                    # directory of the PostgreSQL binaries
REPLICATION='user=replicator'           # replication connection parameters; put passwords in ~postgres/.pgpass.
                                        # An application_name here overrides the argument
REWIND='user=rewind dbname=postgres'    # pg_rewind connection parameters; empty: always take a base backup
SLOT=                                   # replication slot; defaults to the server's primary_slot_name
WAL_DIRECTORY=                          # target of the pg_wal link, for a rebuild of an empty data directory
COPY_OPTIONS=                           # more options of pg_basebackup, such as --tablespace-mapping=OLD=NEW
RESTORE=                                # shell command that restores a backup into the empty directory %p. It is tried
                                        # before pg_basebackup; see docs/operations/wal-archive.md
RESTORE_TABLESPACE=                     # appended to RESTORE for each tablespace: %o is its OID, %p its directory
RESTORE_SECONDS=7200                    # time limit for the restore and its WAL replay
RESTORE_STALL_SECONDS=300               # time limit for a restored server to get its next WAL segment
ARCHIVE_SECONDS=60                      # time limit for archiving the remaining WAL before the rejoin
SAVE_DIRECTORY=                         # for the diverged WAL and the server log; defaults to ~postgres/rejoin-saved
SAVE_DAYS=30                            # a later rejoin deletes what was saved there more than this many days ago
REPORT_ROWS=100000                      # maximum number of lost rows to report; 0: no row values leave this host
REPORT_SECONDS=300                      # time limit for reading the lost rows of one database
START=                                  # start and stop commands, to replace pg_ctlcluster, systemctl
STOP=                                   # or pg_ctl
set -euo pipefail

say() { printf 'rejoin: %s\n' "$*"; }
die() { say "$*" >&2; exit 1; }

rebuild='' required=''
settings=${FAILOVER_REJOIN_CONF:-/etc/failover-rejoin.conf}
# shellcheck source=/dev/null
[ ! -e "$settings" ] || . "$settings"
for name in SAVE_DAYS REPORT_ROWS REPORT_SECONDS RESTORE_SECONDS RESTORE_STALL_SECONDS; do
  [[ ${!name} =~ ^(0|[1-9][0-9]{0,8})$ ]] || die "$name in $settings must be a whole number, but is '${!name}'. Nothing was changed."
done
usual_files='postgresql.conf pg_hba.conf pg_ident.conf pg_hosts.conf server.crt server.key root.crt root.crl'
data_files='base|global|pg_(commit_ts|dynshmem|logical|multixact|notify|replslot|serial|snapshots|stat|stat_tmp|subtrans|tblspc|twophase|wal|xact)'
made_here=.replaced-by-rejoin # marks each .old directory that this script may delete
restore_marker=.restored-by-rejoin # holds the primary's timeline until a restored server streams
rewind_marker=0-interrupted-pg_rewind-of-
no_end=7FFFFFFF/FFFFFFFF      # the end of a current timeline
debian_log='' systemd_stop='' known_wal='' may_discard='' data_source='' restore_error=''
keep_all_wal="wal_keep_size = '1000TB'"
# Without these, a primary that fails during the rejoin would block it, and every retry, for hours.
timeouts='connect_timeout=10 keepalives_idle=5 keepalives_interval=5 keepalives_count=3 tcp_user_timeout=20000'
declare -A disks=() # the WAL and tablespace directories, by their link in the data directory
cd /   # postgres may not have access to the caller's directory

as_postgres() {
  if [ "$(id -u)" = 0 ]; then runuser -u "$owner" -- "$@"; else "$@"; fi
}

# Quote a value for a connection string and for a configuration file (PostgreSQL manual, 34.1.1.1 and 20.1.2).
quoted() { printf "'%s'" "$(printf %s "$1" | sed "s/[\\\\']/\\\\&/g")"; }
setting() { printf "%s = '%s'\n" "$1" "$(printf %s "$2" | sed "s/\\\\/&&/g; s/'/''/g")"; }

# Starts and stops the server through its systemd unit, unless START is set.
use_systemd() {
  local systemctl=systemctl
  [ -z "$START" ] || return 0
  systemd_unit=$1
  if [ "$(id -u)" != 0 ]; then
    systemctl='sudo -n systemctl'
    if ! sudo -n -l systemctl start "$1" >/dev/null 2>&1; then
      say "warning: $(id -un) may not run 'sudo systemctl start $1', so the server will run outside systemd. Add the sudo rule from the manual."
      return
    fi
  fi
  START="$systemctl start $systemd_unit" systemd_stop="$systemctl stop $systemd_unit"
}

# Checks for a data directory that is empty, or holds an interrupted base backup: pg_control is copied last. Only a
# requested rebuild fills it, because an unmounted volume looks the same.
is_new_host() {
  [ -n "$rebuild" ] && [ -d "$DATA" ] && [ ! -e "$DATA/global/pg_control" ] &&
    { is_empty "$DATA" || grep -qsx 'LABEL: rejoin.sh' "$DATA/backup_label"; }
}

# A volume that is mounted at pg_wal cannot be removed, so an empty directory of that name does not count.
is_empty() { [ -z "$(entries "$1" ! \( -name pg_wal -empty \) 2>&1)" ]; }
entries() { find "$1" -mindepth 1 -maxdepth 1 ! -name lost+found ! -name .rejoin-new "${@:2}"; }
has_data() { [ -s "$DATA/PG_VERSION" ] || is_new_host || [[ -n $rebuild && (-d $DATA/pg_xact || -d $DATA/pg_multixact) ]]; }

# Debian keeps the configuration outside the data directory. A new host has none inside with any layout, so its
# directory is looked up among Debian's clusters.
is_debian_cluster() {
  local paths
  command -v pg_lsclusters >/dev/null || return 1
  [ -z "$CLUSTER" ] || return 0
  [ ! -e "$DATA/postgresql.conf" ] || return 1
  [[ -n $rebuild && -d $DATA ]] || return 0
  while read -r _ _ _ _ _ paths; do
    if [[ $paths == "$DATA "* || ${paths%% *} -ef $DATA ]]; then return 0; fi
  done < <(pg_lsclusters -h)
  return 1
}

find_server() {
  local named=$DATA found unit home
  if is_debian_cluster; then
    found=$(pg_lsclusters -h | awk -v want="$CLUSTER" '!want || $1 "/" $2 == want { print $1, $2, $5 }')
    [ "$(grep -c . <<<"$found")" = 1 ] || die "CLUSTER in $settings must name one of: $(pg_lsclusters -h | awk '{ printf "%s/%s ", $1, $2 }')"
    read -r version name owner <<<"$found"
    BIN=${BIN:-/usr/lib/postgresql/$version/bin}
    config=${PG_CLUSTER_CONF_ROOT:-/etc/postgresql}/$version/$name/postgresql.conf
    DATA= # read it from the configuration instead
    DATA=$(configured data_directory)
    has_data || die "no data directory at '$DATA'. Check data_directory in $config."
    [ -z "$named" ] || [ "$named" -ef "$DATA" ] || die "DATA in $settings is '$named', but $version/$name uses '$DATA'. Nothing was changed."
    debian_log=$(readlink -e "${config%/*}/log" || echo "/var/log/postgresql/postgresql-$version-$name.log")
    unit=postgresql@$version-$name
    if [ -z "${PG_CLUSTER_CONF_ROOT-}" ] && [ "$(systemctl show -p LoadState "$unit" 2>/dev/null)" = LoadState=loaded ]; then
      use_systemd "$unit"
    fi
    START=${START:-pg_ctlcluster $version $name start}
    STOP=${STOP:-pg_ctlcluster $version $name stop -m fast}
    return
  fi
  [ -n "$DATA" ] || DATA=$({ ls -d /var/lib/pgsql/data /var/lib/pgsql/*/data 2>/dev/null || true; } | tail -n 1)
  has_data || die "no data directory at '$DATA'. Set DATA in $settings."
  owner=$(stat -c %U "$DATA") config=$DATA/postgresql.conf
  if [ -n "$rebuild" ]; then
    version=$(primary_version)
  else
    version=$(data_version)
  fi
  if [ -z "$BIN" ]; then
    for BIN in "/usr/pgsql-$version/bin" "/usr/lib/postgresql/$version/bin" ""; do [ ! -d "$BIN" ] || break; done
    BIN=${BIN:-$(dirname "$(readlink -f "$(command -v pg_rewind)")")}
  fi
  for unit in "postgresql-$version" postgresql; do # the host may have several units; match by PGDATA
    home=$(systemctl show -p Environment "$unit" 2>/dev/null | sed -nE 's/.*[= ]"?PGDATA=([^" ]*).*/\1/p' || true)
    if [ "$home" -ef "$DATA" ]; then use_systemd "$unit"; fi
  done
}

data_version() { sed "s/^$rewind_marker//" "$DATA/PG_VERSION" 2>/dev/null || true; }

# The shutdown checkpoint would recycle the WAL that pg_rewind and the report need.
stop_server() {
  local retains=
  if is_running && [ -s "$DATA/PG_VERSION" ] && as_postgres tee -a "$DATA/postgresql.auto.conf" <<<"$keep_all_wal" >/dev/null; then
    retains=yes
    as_postgres "$BIN/pg_ctl" -D "$DATA" -s reload || true
  fi
  $systemd_stop || true # has no effect on a server that was started outside systemd
  if [ -n "$STOP" ]; then
    $STOP || true # it may be down
  elif is_running; then
    as_postgres "$BIN/pg_ctl" -D "$DATA" -m fast -t 600 -w stop || true
  fi
  [ -z "$retains" ] || as_postgres sed -i --follow-symlinks "/^$keep_all_wal$/d" "$DATA/postgresql.auto.conf" || true
  is_running || return 0
  as_postgres "$BIN/pg_ctl" -D "$DATA" -s reload || true
  die "cannot stop the server in $DATA. Nothing was changed."
}

is_running() {
  if [ -e "$DATA/PG_VERSION" ]; then
    as_postgres "$BIN/pg_ctl" -D "$DATA" status >/dev/null
  else # pg_ctl would report a damaged directory as not running
    [ "/proc/$(head -n 1 "$DATA/postmaster.pid" 2>/dev/null)/cwd" -ef "$DATA" ]
  fi
}

# Without -l the server would keep this script's output open.
start_server() {
  if [ -n "$START" ]; then $START; else as_postgres "$BIN/pg_ctl" -D "$DATA" -l "$DATA/start.log" -w start; fi 9<&-
}

# Succeeds if the server is running. pg_ctl waits only one minute, but after a long base backup the server may replay
# WAL for longer before it accepts connections.
start_standby() { start_server || is_running; }

# Prints nothing for a setting that this version lacks. keep_settings rejects an unreadable configuration.
configured() { as_postgres "$BIN/postgres" ${DATA:+-D "$DATA"} -c "config_file=$config" -C "$1" 2>/dev/null || true; }

# Prints the primary's system identifier and timeline. dbname=replication makes psql use the same .pgpass entry as a
# standby (manual, 34.16).
identify() { as_upstream IDENTIFY_SYSTEM | cut -d ' ' -f 1,2; }
as_upstream() { as_postgres psql -w -XAtq -F ' ' -d "$timeouts $upstream dbname=replication replication=true" -c "$@"; }
as_rewind() { [ -n "$REWIND" ] && as_postgres psql -w -XAtq -d "$timeouts $REWIND $address" -c "$@"; }
cannot_connect() {
  die "cannot connect to $primary as the REPLICATION user. Check its pg_hba.conf and the local .pgpass of $owner. Nothing was changed."
}
primary_version() { as_upstream 'SHOW server_version_num' | sed 's/....$//' || cannot_connect; }

read_control() { controlled=$(as_postgres env LC_ALL=C "$BIN/pg_controldata" -D "$DATA" 2>&1); }
control() { sed -n "s/^$1: *//p" <<<"$controlled"; }

# Prints the local timeline. Until its first checkpoint, a promoted server shows it only in the recovery end location.
own_timeline() {
  local checkpoint recovery
  checkpoint=$(control "Latest checkpoint's TimeLineID") recovery=$(control "Min recovery ending loc's timeline")
  echo $((checkpoint > recovery ? checkpoint : recovery))
}

primary_history() { as_upstream "TIMELINE_HISTORY $timeline" | sed '1s/^[^ ]* //'; }

has_other_history() {
  local own theirs
  own=$(as_postgres cat "$DATA/pg_wal/$(printf %08X "$timeline").history" 2>/dev/null) || return
  theirs=$(primary_history) || return 0 # if unknown, a base backup is the safe choice
  [ "$own" != "$theirs" ]
}

# Checks whether an interrupted run already copied or rewound the data without starting the server. pg_rewind would run
# crash recovery on that data as a primary.
is_new_copy() { [ -e "$DATA/backup_label" ] && [ "$timeline" = "$(own_timeline)" ] && ! has_other_history; }

# Checks whether this server diverged on a timeline with the same ID as the primary's. That happens if both were
# promoted, or if it started without standby.signal. pg_rewind compares only the IDs and does nothing (pg_rewind.c,
# main).
has_timeline_id_conflict() {
  [ "$timeline" = "$(own_timeline)" ] || return
  ! is_standby || has_other_history # two primaries never share a timeline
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

# Archives the remaining WAL. Without it, earlier backups cannot be recovered past the failover.
archive_rest() {
  local file files archive_command archive_until=$((SECONDS + ARCHIVE_SECONDS)) aside=$home/not-archived-$system failed=0
  [[ $(configured archive_mode) =~ ^(on|always)$ ]] || return 0
  archive_command=$(configured archive_command)
  [ -z "$(configured archive_library)" ] || archive_command= # a library needs a running server
  read_control
  mapfile -t files < <(not_archived)
  for file in ${files[@]+"${files[@]}"}; do
    if run_wal_command "$archive_command" "$file" "pg_wal/$file" $((archive_until - SECONDS)); then
      as_postgres mv "$DATA/pg_wal/archive_status/$file".{ready,done}
      continue
    fi
    as_postgres mkdir -p -m 700 "$aside"
    if ! as_postgres cp --reflink=auto "$DATA/pg_wal/$file" "$aside/$file.new" || ! as_postgres mv "$aside/$file"{.new,}; then
      as_postgres rm -f "$aside/$file.new"
      die "cannot archive $DATA/pg_wal/$file or copy it to $aside. The server stays stopped. Free disk space, fix \
archive_command, or discard the file by deleting its .ready file in pg_wal/archive_status."
    fi
    failed=$((failed + 1))
  done
  [ ${#files[@]} = "$failed" ] || say "archived $((${#files[@]} - failed)) remaining WAL files"
  [ "$failed" = 0 ] || say "could not archive $failed WAL files. They are missing from the archive and were saved in $aside"
  [ "$failed" != 0 ] || confirm_archive
}

# Records that this former primary has left no gap in the archive. Failover Dashboard reads the line from the output.
confirm_archive() {
  local file end
  if is_standby || [ -z "$fork" ]; then return; fi
  end=$(lsn "$(cat "$saved_link/diverged-at" 2>/dev/null || format_lsn "$fork")")
  for file in "$DATA/pg_wal/$(printf %08X "$(own_timeline)")"*; do
    file=${file##*/}
    [[ $file =~ ^[0-9A-F]{24}$ ]] || continue
    (((16#${file:8:8} << 32) + (16#${file:16:8} + 1) * segment_size <= end)) || break
    [ -e "$DATA/pg_wal/archive_status/$file.done" ] || return 0 # a power failure can lose a .ready file
  done
  say "the WAL segments of timeline $(own_timeline) before $(format_lsn "$end") are archived" | as_postgres tee "$kept/.archived" >/dev/null
}

is_standby() { [[ $(control 'Database cluster state') =~ ^(in\ archive|shut\ down\ in)\ recovery$ ]]; }

# Runs SQL from standard input in single-user mode, which has no clients, background workers or autovacuum.
# wal_keep_size stops its checkpoints from recycling the WAL that pg_rewind needs.
single_user() { # DATABASE SECONDS [OPTION...]
  as_postgres timeout -k 60 "$2" "$BIN/postgres" --single -j -D "$DATA" -c "config_file=$config" -c exit_on_error=on \
    -c wal_keep_size=1000TB -c default_transaction_read_only=off -c synchronous_commit=local -c statement_timeout=0 \
    -c search_path=pg_catalog -c log_destination=stderr -c log_min_error_statement=panic "${@:3}" -- "$1" >/dev/null
}

# pg_rewind would do this itself, but cannot once the data directory is marked.
finish_crash_recovery() {
  local output
  read_control
  [[ $(control 'Database cluster state') != 'shut down'* ]] || return 0
  if is_standby && [ -e "$DATA/standby.signal" ]; then # single-user mode rejects a standby
    start_server || true
    stop_server
    as_postgres touch "$kept"
    return 0
  fi
  output=$(single_user template1 0 </dev/null 2>&1) && return
  say "crash recovery failed: $(tail -n 3 <<<"$output")"
  return 1
}

# A half-rewound data directory looks like a cleanly stopped primary. PG_VERSION therefore carries the marker: pg_rewind
# never overwrites that file (filemap.c, decide_file_action), and PostgreSQL does not start with a wrong version.
write_version() {
  [ -e "$DATA/PG_VERSION" ] || as_postgres install -m 600 /dev/null "$DATA/PG_VERSION" || return
  as_postgres cp -p "$DATA/PG_VERSION"{,.new} && as_postgres tee "$DATA/PG_VERSION.new" <<<"$1" >/dev/null &&
    sync "$DATA/PG_VERSION.new" && as_postgres mv "$DATA/PG_VERSION"{.new,} && sync "$DATA"
}
is_half_rewound() { grep -qs "^$rewind_marker" "$DATA/PG_VERSION"; }

format_lsn() { printf '%X/%X' $(($1 >> 32)) $(($1 & 0xFFFFFFFF)); }

# Reads both timeline histories as lines of "TIMELINE END". Sets fork to the LSN at which they part, if they do.
find_fork() {
  local id end own_id own_end
  read_control
  segment_size=$(control 'Bytes per WAL segment') fork='' their_timelines=''
  [ "$timeline" = 1 ] || their_timelines=$(primary_history | grep /)$'\n' || return
  their_timelines+="$timeline $no_end"
  own_timelines=$(
    as_postgres cat "$DATA/pg_wal/$(printf %08X "$(own_timeline)").history" 2>/dev/null | grep / || true # timeline 1 has none
    echo "$(own_timeline) $no_end"
  )
  while read -r id end _ <&3 && read -r own_id own_end _ <&4 && [ "$id" = "$own_id" ]; do
    fork=$(($(lsn "$end") < $(lsn "$own_end") ? $(lsn "$end") : $(lsn "$own_end")))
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

restore_segment() { run_wal_command "$(configured restore_command)" "$1" "$2" "$ARCHIVE_SECONDS" >/dev/null 2>&1 && [ -s "$2" ]; }

save_failed() {
  as_postgres rm -rf "$saving" || true
  die "cannot save $1 in $SAVE_DIRECTORY. Nothing was rewound, and the server stays stopped. Free disk space, or set \
SAVE_DIRECTORY in $settings to another directory that $owner can write to."
}

# Fails if the segment no longer exists.
save_segment() {
  local file
  file=$(wal_name "$own_timelines" "$1")
  if [ -e "$saving/wal/$file" ]; then
    return 0
  elif has_segment "$own_timelines" "$1"; then
    as_postgres cp --reflink=auto "$DATA/pg_wal/$file" "$saving/wal" || save_failed "the WAL file $file"
  else
    restore_segment "$file" "$saving/wal/$file" || { as_postgres rm -f "$saving/wal/$file"; return 1; }
  fi
}

fetch_from_primary() { # SEGMENT BYTES FILE
  local file
  file=$(wal_name "$their_timelines" "$1")
  if as_rewind "select encode(pg_read_binary_file('pg_wal/$file', 0, $2, true), 'base64')" |
    base64 -d | as_postgres tee "$3" >/dev/null; then
    [ ! -s "$3" ] || return 0
  elif [ -n "$room$(missing_space)" ]; then # no base backup is possible, so the next run must compare again
    die "cannot copy $file from the primary to $SAVE_DIRECTORY as the REWIND user. Nothing was rewound, and the server stays stopped."
  fi
  as_postgres rm -f "$3"
  restore_segment "$file" "$3"
}

# pg_rewind assumes that both servers have the same WAL up to the fork. A primary that was restarted from an older
# snapshot has not. Compares the WAL backwards from the fork, and moves diverged to the first difference.
compare_wal() {
  local segment bytes offset compared=0 theirs=$saving/work/primary-wal
  for ((segment = (diverged - 1) / segment_size; segment > 0 && compared < 65536; segment--)); do
    bytes=$((diverged - segment * segment_size))
    [ "$bytes" -le "$segment_size" ] || bytes=$segment_size
    if ! save_segment "$segment" || ! fetch_from_primary "$segment" "$bytes" "$theirs"; then break; fi
    if cmp -s -n "$bytes" "$theirs" "$saving/wal/$(wal_name "$own_timelines" "$segment")"; then
      compared=$((compared + bytes))
      continue
    fi
    read -r offset _ < <(cmp -l -n "$bytes" "$theirs" "$saving/wal/$(wal_name "$own_timelines" "$segment")" 2>/dev/null) || offset=1
    compared=$((offset - 1)) diverged=$((segment * segment_size + offset - 1))
  done
  [ "$compared" -gt 0 ]
}

# pg_rewind replaces logs inside the data directory. Logs elsewhere survive, so their last 16 MB are enough.
save_logs() {
  local directory newest=$debian_log
  as_postgres find "$DATA" -maxdepth 1 -type f \( -name '*.log' -o -name logfile \) -exec cp -pt "$saving/log" {} + || return
  directory=$(cd "$DATA" && realpath -e -- "$(configured log_directory)" 2>/dev/null) || directory=
  if [[ $directory == "$DATA"/* ]]; then
    as_postgres cp -RT --preserve=timestamps --reflink=auto "$directory" "$saving/log" || return
  elif [ -n "$directory" ] && [ "$(configured logging_collector)" = on ]; then
    newest=$(as_postgres find "$directory" -maxdepth 1 -type f -printf '%T@ %p\n' | sort -n | tail -n 1 | cut -d ' ' -f 2-)
  fi
  if as_postgres test -f "$newest" -a -r "$newest"; then
    as_postgres tail -c 16M "$newest" | as_postgres tee "$saving/log/${newest##*/}" >/dev/null
  fi
}

# Saves what pg_rewind would destroy, and links it as $saved_link. Writes the reason to its file no-rewind if only a
# base backup is safe.
save_diverged() {
  local first last diverged=$fork no_rewind='' saving=$SAVE_DIRECTORY/incomplete-${kept##*-} saved
  last=$(($(lsn "$(control 'Latest checkpoint location')") / segment_size))
  while has_segment "$own_timelines" $((last + 1)); do last=$((last + 1)); done
  if [ "$fork" -gt $(((last + 1) * segment_size)) ]; then
    ! is_standby || return 0 # it is merely behind
    diverged=$(((last + 1) * segment_size))
  fi
  [ ! -d "$SAVE_DIRECTORY" ] ||
    as_postgres find "$SAVE_DIRECTORY" -mindepth 1 -maxdepth 1 -name 'diverged-*Z-*' -mmin "+$((SAVE_DAYS * 1440))" -exec rm -rf {} + ||
    say "warning: cannot delete expired data in $SAVE_DIRECTORY"
  { as_postgres rm -rf "$saving" && as_postgres mkdir -p -m 700 "$saving"{,/wal,/log,/work}; } || save_failed 'the diverged WAL'
  is_standby || [ -z "$REWIND" ] || compare_wal || no_rewind='one of the servers lacks WAL from before the timeline fork, so their histories cannot be compared'
  # Transactions that committed after the fork may have begun before it.
  for ((first = last + 1; first > 1 && first * segment_size > diverged - (64 << 20); first--)); do
    save_segment $((first - 1)) || break
  done
  [ $((first * segment_size)) -le "$diverged" ] || no_rewind="$DATA lacks WAL that it wrote after the timeline fork"
  [ "$diverged" = "$fork" ] || no_rewind="$DATA diverged at $(format_lsn "$diverged"), before the timeline fork at \
$(format_lsn "$fork"), which pg_rewind cannot detect"
  {
    as_postgres cp "$DATA/global/pg_control" "$saving" && as_postgres tee "$saving/pg_controldata.txt" <<<"$controlled" >/dev/null &&
      as_postgres find "$DATA/pg_wal/" -maxdepth 1 -name '*.history' -exec cp -t "$saving/wal" {} + &&
      format_lsn "$diverged" | as_postgres tee "$saving/diverged-at" >/dev/null &&
      { [ -z "$no_rewind" ] || as_postgres tee "$saving/no-rewind" <<<"$no_rewind" >/dev/null; }
  } || save_failed 'the control data'
  save_logs || save_failed 'the server log'
  saved=$SAVE_DIRECTORY/diverged-$(date -u +%Y%m%dT%H%M%SZ)-$$
  write_report | as_postgres tee "$saving/report.jsonl" >/dev/null || save_failed 'the report'
  {
    as_postgres rm -rf "$saving/work" && find "$saving" -exec sync {} + && as_postgres mv "$saving" "$saved" && sync "$SAVE_DIRECTORY"
  } || save_failed 'the diverged WAL'
  as_postgres ln -sfn "$saved" "$saved_link"
}

# Runs an awk program on the saved WAL. For each record it sets xid, at (the LSN), type and, for a change of table rows,
# file (tablespace/database/filenode), block and count. pg_waldump always ends with an error at the end of the WAL.
scan_wal() { # PROGRAM
  # shellcheck disable=SC2016 # awk expands these
  { as_postgres env TZ=UTC LC_ALL=C "$BIN/pg_waldump" -p "$saving/work" -t "$(own_timeline)" -s "$(format_lsn $((first * segment_size)))" \
    -e "$(format_lsn $(((last + 1) * segment_size)))" 2>/dev/null || true; } |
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

# Writes the names of a database's changed tables, and their lost rows, to work/tables. It runs as a superuser, so values
# are formatted only by output functions: a cast could run a user's function.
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
  rel record; columns record; move record; line text;
begin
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
    select file, c.oid, nspname, relname, relkind, relisshared, f.*, creator is not null and relfilenode <> c.oid as rewritten,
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
      -- ALTER TABLE logs a rewrite as inserts. VACUUM FULL, CLUSTER and SET TABLESPACE log only pages, but keep xmin.
      for line in execute format($query$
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
        $query$, columns.list, rel.oid::regclass) using rel.file, rel.rewritten, rel.creator, rel.first_removal, rel.uncertain,
          (select kind = 'limit' from changes order by number desc limit 1)
      loop
        room := room - octet_length(line);
        exit when room < 0;
        insert into lines values (line);
      end loop;
    exception when others then
      raise warning 'cannot read %: %', rel.oid::regclass, sqlerrm;
      insert into lines values ('{"type":"gap","reason":"unreadable"}');
    end;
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

report_rows() {
  local oid database room=8000000
  if is_standby || ! locate_rows || ! logged list_databases; then
    gap unreadable
    return
  fi
  [ ! -e "$saving/work/limited" ] || gap row_limit
  while IFS=$'\t' read -r oid database; do
    grep -qF "/$oid/" "$saving/work/files" || continue
    if logged read_tables "$database" "$room"; then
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
  printf '{"type":"begin","version":2,"timeline":%d,"scanned_from":"%s","diverged_at":"%s","directory":"%s","bytes":%d,"days":%d}\n' "$id" \
    "$(format_lsn $((first * segment_size)))" "$(format_lsn "$diverged")" "$(printf %s "$saved" | sed 's/[\\"]/\\&/g')" \
    $(($(kilobytes --exclude=work "$saving") << 10)) "$SAVE_DAYS"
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

# Failover Dashboard reads the report from the output. Older versions copy the first 2000 bytes of the output into an
# event that viewers can read, so padding comes first.
send_report() {
  say "saved the diverged WAL, control data and server log in $(readlink "$saved_link") \
($(($(kilobytes "$saved_link/") >> 10)) MB, kept for at least $SAVE_DAYS days)"
  [ ! -t 1 ] || return 0
  exec 2>&1 # ssh could otherwise mix later errors into these lines
  printf 'rejoin-report: %2000s\n' ''
  as_postgres env LC_ALL=C sed 's/^/rejoin-report: /' "$saved_link/report.jsonl"
}

# Until its first checkpoint, a promoted server reports its previous timeline and pg_rewind does nothing. Without the
# privilege to run CHECKPOINT, this waits for the next one, which can take minutes.
await_checkpoint() {
  local i reported
  for ((i = 0; i < 300; i++)); do
    reported=$(as_rewind 'select timeline_id from pg_control_checkpoint()') || return
    [ "$reported" != "$timeline" ] || return 0
    [ "$i" = 0 ] || { sleep 1 && continue; }
    # The slot keeps this additional checkpoint from removing WAL that another node needs.
    # shellcheck disable=SC2016 # the shell that psql starts expands it
    SOURCE="$timeouts $REWIND $address" as_upstream "CREATE_REPLICATION_SLOT rejoin_$$ TEMPORARY PHYSICAL RESERVE_WAL" \
      -c '\! psql -w -Xq -d "$SOURCE" -c checkpoint' >/dev/null || true
  done
  return 1
}

# pg_rewind changes nothing on such a standby, but rejects it after a crash or without wal_log_hints.
is_only_behind() {
  is_standby && [ ! -e "$DATA/backup_label" ] && [ "$(own_timeline)" -le "$timeline" ] &&
    { [ -z "$fork" ] || { [ "$(lsn "$(control 'Minimum recovery ending location')")" -le "$fork" ] && ends_before_fork; }; }
}
ends_before_fork() { [ "$(lsn "$(control 'Latest checkpoint location')")" -lt "$fork" ]; }

rewind() {
  [ -n "$REWIND" ] || return
  local source="$timeouts $REWIND $address" options=() output failed=0 lent=
  read_control
  ! is_only_behind || return 0
  await_checkpoint || return
  finish_crash_recovery || return
  [ -z "$(configured restore_command)" ] || options+=(--restore-target-wal)
  if [ "$version" -ge 15 ]; then
    options+=("--config-file=$config")
  elif ! is_there "$DATA/postgresql.conf"; then
    # Before version 15, pg_rewind reads the configuration from the data directory, where Debian has none. Include all
    # of it: recovery without wal_log_hints would record that setting as off, and pg_rewind would then refuse to run.
    lent=$DATA/postgresql.conf
    trap 'as_postgres rm -f "$DATA/postgresql.conf"' EXIT
    setting include "$config" | as_postgres tee "$lent" >/dev/null
  fi
  say "rewinding $DATA"
  { find "$kept" ! -type l -exec sync {} + && write_version "$rewind_marker$version"; } ||
    die "cannot write the rewind marker to $DATA/PG_VERSION. Nothing was rewound, and the server stays stopped. Free disk space."
  output=$(as_postgres env LC_ALL=C "$BIN/pg_rewind" -D "$DATA" --source-server="$source" --progress ${options[@]+"${options[@]}"} 2>&1) || failed=$?
  grep -vE 'copied$|: reading ' <<<"$output" || true
  # pg_rewind prints how much it needs to copy before it changes the first file.
  if [ "$failed" = 1 ] && [[ $output != *'need to copy'* && $output != *copied* ]]; then write_version "$version"; fi
  if [ -n "$lent" ]; then
    as_postgres rm -f "$lent"
    trap - EXIT
  fi
  return "$failed"
}

# An LSN as a number.
lsn() { echo $((16#${1%/*} << 32 | 16#${1#*/})); }

# Checks that the WAL needed for recovery exists locally or on the primary. pg_rewind succeeds without it: it deletes
# most files that the primary has removed (parsexlog.c, findLastCheckpoint), and does nothing on a standby that is
# merely too far behind.
finds_wal() {
  local start segment file needed="" there=""
  [ -z "$(configured restore_command)" ] || return 0
  read_control
  start=$(as_postgres sed -n 's/^START WAL LOCATION: \([^ ]*\).*/\1/p' "$DATA/backup_label" 2>/dev/null || true)
  start=$(lsn "${start:-$(control "Latest checkpoint's REDO location")}")
  for ((segment = start / segment_size; ; segment++)); do
    file=$(wal_name "$their_timelines" "$segment")
    has_segment "$their_timelines" "$segment" || break
    needed=$file
  done
  [ "${needed:0:8}" = "${file:0:8}" ] || needed=$file # the timeline changed, or there is no local WAL
  [ -z "$REWIND" ] || there=$(as_rewind "select (pg_stat_file('pg_wal/$needed', true)).size is not null") ||
    say "warning: cannot check that the primary still has $needed. Rebuild the standby if it does not stream."
  [ "$there" != f ]
}

# Finds the WAL and tablespace directories that COPY_OPTIONS does not map. They may be on separate disks.
find_disks() {
  local link
  disks=()
  for link in "$DATA/pg_wal" "$DATA"/pg_tblspc/*; do
    if [ -L "$link" ]; then
      add_disk "${link#"$DATA"/}" "$(readlink "$link")"
    elif mountpoint -q "$link"; then
      add_disk "${link#"$DATA"/}" "$link"
    fi
  done
}

add_disk() { # LINK TARGET
  case $1 in
    pg_wal) [[ $COPY_OPTIONS == *--waldir* ]] || disks[$1]=$2 ;;
    *) [[ $COPY_OPTIONS =~ (^| )(-T|--tablespace-mapping) ]] || disks[$1]=$2 ;;
  esac
}

place_of() { (cd "$DATA" && readlink -m "${disks[$1]}"); }
places() {
  local link
  for link in "${!disks[@]}"; do place_of "$link"; done
  echo "$DATA"
}

# Prints the primary's WAL directory if this host has the same one. Only a superuser can read that link.
wal_directory_of_primary() {
  local directory
  directory=$(as_rewind "begin; create temp table link (target text); copy link from program 'readlink pg_wal'" \
    -c 'table link' -c rollback 2>/dev/null) || true
  [[ $directory != /* || ! -d $directory ]] || echo "$directory"
}

# Adds the directories whose links were lost. Nothing shows that their files are this server's, so they must be empty.
find_unlinked_disks() {
  local link target occupied=''
  while IFS='|' read -r link target; do
    if [ -z "$target" ] || is_there "$DATA/$link"; then continue; fi
    add_disk "$link" "$target"
    [ -n "${disks[$link]-}" ] || continue
    as_postgres mkdir -p -m 700 "$target" || die "$owner cannot create $target. Create it, and rebuild again."
    is_empty "$target" || occupied+=" $target"
  done < <(
    is_there "$DATA/pg_wal" || echo "pg_wal|${WAL_DIRECTORY:-${known_wal:-$(wal_directory_of_primary)}}"
    as_rewind "select 'pg_tblspc/' || oid, pg_tablespace_location(oid) from pg_tablespace where pg_tablespace_location(oid) like '/%'" || true
  )
  [ -z "$occupied" ] || die "the copy needs these directories, which are not empty:$occupied. Empty them, and rebuild again. Nothing was changed."
  [[ -n ${disks[pg_wal]-} || -e $DATA/pg_wal || $COPY_OPTIONS == *--waldir* ]] ||
    say "the WAL will be in $DATA. If it belongs on another disk, set WAL_DIRECTORY in $settings."
}

is_tablespace() { [ "$1" != "$DATA" ] && { [ -z "${disks[pg_wal]-}" ] || [ "$1" != "$(place_of pg_wal)" ]; }; }

# Prints why a directory cannot be renamed to .old, or nothing if it can.
why_fixed() {
  if mountpoint -q "$1"; then
    echo "$1 is a mount point"
  elif [ "${disks[pg_wal]-}" = "$1/pg_wal" ]; then
    echo "$1/pg_wal is a mount point"
  elif ! as_postgres test -w "$(dirname "$1")"; then
    echo "$owner cannot write to $(dirname "$1")"
  elif is_tablespace "$1" && [ -n "$(entries "$1" ! -name "PG_$(data_version)_*")" ]; then
    echo "$1 contains files other than this server's tablespace"
  fi
}

# Prints where the copy of a directory is made: next to it if possible, and otherwise inside it.
staging() { if is_empty "$1" || [ -n "$(why_fixed "$1")" ]; then echo "$1/.rejoin-new"; else echo "$1.rejoin-new"; fi; }

# Prints why a base backup cannot replace the old data on the same disks, or nothing if it can.
missing_room() {
  local place
  while IFS= read -r place; do
    if [ ! -d "$place" ]; then
      echo "$place does not exist and must be mounted or created"
    elif [ "$(staging "$place")" = "$place/.rejoin-new" ]; then
      if [ -n "$may_discard" ] || is_empty "$place"; then continue; fi
      echo "$(why_fixed "$place"), so the old data cannot be kept and only a requested rebuild replaces it"
    elif is_there "$place.old" && ! is_there "$place.old/$made_here"; then
      echo "$place.old was not created by this script and must be moved to make room for the old data"
    else
      continue
    fi
    return
  done < <(places)
}

# Prints which disk is too small for a base backup. A backup that runs out of space would be retried and would keep
# filling shared disks. WAL is not counted, because it accumulates while archiving fails.
kilobytes() { { as_postgres du -skc --exclude=pg_wal "$@" 2>/dev/null || true; } | tail -n 1 | cut -f 1; }
missing_space() {
  local place target disk free
  local -A needed=() places=() # by disk: several parts may share one
  while IFS= read -r place; do
    [ "$place" = "$DATA" ] || is_tablespace "$place" || continue
    target=$(staging "$place")
    disk=$(stat -c %d "$(dirname "$target")")
    places[$disk]=${places[$disk]:-$target}
    # Leftovers of an earlier run are deleted first.
    needed[$disk]=$((${needed[$disk]:-0} + $(kilobytes --exclude=.rejoin-new "$place") - $(kilobytes "$target" "$place.rejoin-gone")))
  done < <(places)
  for disk in "${!needed[@]}"; do
    free=$(($(df -k --output=avail "$(dirname "${places[$disk]}")" | tail -n 1)))
    [ "${needed[$disk]}" -gt "$free" ] || continue
    echo "a base backup in ${places[$disk]} needs $((needed[$disk] >> 10)) MB, but only $((free >> 10)) MB are free"
    return
  done
}

# Makes the primary retain WAL during the rewind or base backup and its replay. By default, a new slot retains no WAL
# until a standby streams from it (manual, 9.27.6 and 55.4).
reserve_wal() {
  local state
  state=$(as_upstream "READ_REPLICATION_SLOT \"$SLOT\"" 2>/dev/null || true) # from version 15 on
  [ "$state" != 'physical  ' ] || as_upstream "DROP_REPLICATION_SLOT \"$SLOT\"" || true
  as_upstream "CREATE_REPLICATION_SLOT \"$SLOT\" PHYSICAL RESERVE_WAL" >/dev/null 2>&1 || true # it may already exist
  if ! as_postgres "$BIN/pg_receivewal" -d "$upstream" --slot="$SLOT" --create-slot --if-not-exists; then
    say "cannot create slot $SLOT on $primary. The standby will stream without a slot."
    SLOT=
  fi
}

# Checks whether the data directory holds nothing that the primary lacks, like an earlier base backup whose server
# crashed. In that case .old is kept: it may hold the only copy of transactions lost in the failover.
is_spare() { is_there "$DATA.old" && [ "$timeline" = "$(own_timeline)" ] && ! has_timeline_id_conflict; }

# Renames directories before deleting them, so that an interrupted run leaves no partial directory under a real name.
replace() {
  as_postgres rm -rf "$1.rejoin-gone"
  if [ -n "$spare" ]; then
    as_postgres mv "$1" "$1.rejoin-gone"
  else
    ! is_there "$1.old" || as_postgres mv "$1.old" "$1.rejoin-gone"
    as_postgres touch "$1/$made_here"
    as_postgres mv "$1" "$1.old"
  fi
  as_postgres mv "$1.rejoin-new" "$1"
  as_postgres rm -rf "$1.rejoin-gone"
}

# Replaces the contents of a directory that cannot be renamed. The marker keeps a mixture of old and new from starting.
replace_contents() {
  local filter=(! -name PG_VERSION)
  [ "${disks[pg_wal]-}" != "$1/pg_wal" ] || filter+=(! -name pg_wal)
  if is_tablespace "$1"; then
    as_postgres rm -rf "$1/PG_$old_version"_*
  else
    entries "$1" "${filter[@]}" -print0 | as_postgres xargs -0r rm -rf
  fi
  entries "$1/.rejoin-new" "${filter[@]}" -print0 | as_postgres xargs -0r mv -t "$1"
  as_postgres rm -rf "$1/.rejoin-new"
  sync "$1"
}

base_backup() { # DIRECTORY [OPTION...]
  local options=("${@:2}")
  # A base backup must never count as a synchronous standby, so it uses an unlisted name. If "*" matches every name, it
  # streams without a slot and therefore reports no flush position (receivelog.c, ReceiveXlogStream).
  if [[ $(as_upstream 'SHOW synchronous_standby_names') == *'*'* ]]; then
    options+=(--no-slot)
  elif [ -n "$SLOT" ]; then
    options+=(-S "$SLOT")
  fi
  # shellcheck disable=SC2086 # several options
  as_postgres "$BIN/pg_basebackup" -d "$timeouts $upstream application_name=rejoin.sh" -D "$1" -c fast -X stream \
    ${options[@]+"${options[@]}"} $COPY_OPTIONS
}

# Prints why RESTORE cannot be used for the directories in staged, or nothing if it can.
why_not_restorable() {
  if is_unfinished_restore; then
    echo 'an earlier restore was interrupted'
  elif [[ $RESTORE != *%p* ]]; then
    echo "RESTORE in $settings lacks %p, so it could overwrite the old data"
  elif [[ ${!disks[*]} == *pg_tblspc* && $RESTORE_TABLESPACE != *%p* ]]; then
    echo "RESTORE_TABLESPACE in $settings lacks %p, so the old tablespaces could be overwritten"
  elif [[ $COPY_OPTIONS =~ (^| )(-T|--tablespace-mapping|--waldir) ]]; then
    echo 'COPY_OPTIONS relocates directories'
  elif [[ $(configured recovery_min_apply_delay) == [1-9]* ]]; then
    echo 'recovery_min_apply_delay would keep the server from catching up'
  fi
}

# Such a directory holds nothing of its own. Any promotion since the restore invalidates the marker.
is_unfinished_restore() { [ -e "$DATA/standby.signal" ] && grep -qsx "$timeline" "$DATA/$restore_marker"; }

# Runs RESTORE. The directories are passed as arguments, so that the shell does not interpret their names.
run_restore() {
  local link option reference="\"\$1\"" command directories=("${staged[$DATA]}")
  command=${RESTORE//\%p/$reference}
  for link in "${!disks[@]}"; do
    [ "$link" != pg_wal ] || continue
    directories+=("${staged[$(place_of "$link")]}")
    option=${RESTORE_TABLESPACE//\%o/${link#*/}} reference="\"\${${#directories[@]}}\""
    command+=" ${option//\%p/$reference}"
  done
  as_postgres mkdir -m 700 "${directories[@]}" &&
    as_postgres timeout -k 10 "$RESTORE_SECONDS" bash -o pipefail -c "$command" restore "${directories[@]}" </dev/null 9<&-
}

# Prints why the restored files must not replace the old data, or nothing if they may.
why_restore_unusable() {
  local link restored=${staged[$DATA]}
  if ! grep -qsx "$version" "$restored/PG_VERSION" || ! DATA=$restored read_control; then
    echo "RESTORE left no PostgreSQL $version data directory in $restored"
  elif [ "$(control 'Database system identifier')" != "$system" ]; then
    echo 'the backup belongs to another cluster'
  elif [ -L "$restored/pg_wal" ]; then
    echo 'RESTORE made pg_wal a link instead of a directory'
  else
    for link in "${!disks[@]}"; do
      if [ "$link" = pg_wal ] || [ "$restored/$link" -ef "${staged[$(place_of "$link")]}" ]; then continue; fi
      echo "RESTORE did not relocate tablespace ${link#*/}"
      return
    done
  fi
}

# Gives the restored files the layout that pg_basebackup would have created.
prepare_restored() {
  local restored=${staged[$DATA]} lines
  as_postgres chmod go-w,o-rx "$restored" && as_postgres mkdir -p "$restored/pg_wal/archive_status" &&
    as_postgres rm -f "$restored"/{recovery.signal,postmaster.pid} || return
  [ -z "${disks[pg_wal]-}" ] || as_postgres mv -T "$restored/pg_wal" "${staged[$(place_of pg_wal)]}" || return
  # pgBackRest writes the directory's temporary name into restore_command.
  lines=$(as_postgres cat "$restored/postgresql.auto.conf" 2>/dev/null || true)
  lines=${lines//"$restored"/"$DATA"}
  backup_restore_command=$(grep '^restore_command *=' <<<"$lines" || true)
  as_postgres tee "$restored/postgresql.auto.conf" <<<"$lines" >/dev/null &&
    as_postgres tee "$restored/$restore_marker" <<<"$timeline" >/dev/null && sync -f "$restored"
}

# Fills the directories in staged from the user's backup. On failure, removes them and sets restore_error.
restore_backup() {
  local status=0
  [ -n "$RESTORE" ] && [ -z "$restore_error" ] || return
  restore_error=$(why_not_restorable)
  [ -z "$restore_error" ] || return
  say "restoring a backup to ${staged[$DATA]}; any old data $fate"
  restore_started=$SECONDS
  run_restore || status=$?
  case $status in
    0) restore_error=$(why_restore_unusable) ;;
    124) restore_error="RESTORE took more than $RESTORE_SECONDS s" ;;
    *) restore_error="RESTORE failed with exit code $status" ;;
  esac
  [ -n "$restore_error" ] || prepare_restored || restore_error='the restored files could not be prepared'
  [ -n "$restore_error" ] || return 0
  as_postgres rm -rf "${staged[@]}"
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

# Waits until the restored server streams, and sets restore_error if it does not. A server that cannot use the primary's
# WAL restarts its receiver again and again, so the same receiver must be found several times.
await_streaming() { # PID_OF_START_COMMAND
  local receiver previous='' repeats=0 segment newest='' advanced=$SECONDS
  read_control
  while sleep 1; do
    receiver=$(streaming_receiver)
    if [ -n "$receiver" ]; then
      if [ "$receiver" = "$previous" ]; then repeats=$((repeats + 1)); else previous=$receiver repeats=0; fi
      [ "$repeats" -lt 2 ] || return 0
    fi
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
  local borrowed='' starter
  if [ -z "$(configured restore_command)" ]; then
    borrowed=yes
    as_postgres tee -a "$DATA/postgresql.auto.conf" <<<"$backup_restore_command" >/dev/null
  fi
  start_server 9<&- & # systemd may wait forever for a server that lacks WAL
  starter=$!
  await_streaming "$starter"
  [ -z "$restore_error" ] || stop_server
  wait "$starter" || true
  [ -z "$borrowed" ] || as_postgres sed -i --follow-symlinks "/^restore_command *= *'[^']/d" "$DATA/postgresql.auto.conf"
  if [ -z "$restore_error" ]; then
    as_postgres rm "$DATA/$restore_marker"
    as_postgres "$BIN/pg_ctl" -D "$DATA" -s reload
  fi
}

# Replaces the data with the user's backup if that yields a streaming standby, and otherwise with a copy of the primary.
replace_data() {
  local had_settings=''
  ! is_there "$kept/postgresql.auto.conf" || had_settings=yes
  copy
  restore_settings
  [ "$data_source" = backup ] || return 0
  catch_up
  [ -n "$restore_error" ] || return 0
  [ -n "$had_settings" ] || as_postgres rm "$kept/postgresql.auto.conf" # the primary's are newer than the backup's
  as_postgres touch "$kept"
  find_disks # replay may have created or dropped tablespaces
  # The disks have room for two copies, and the old data may be one of them.
  write_version "$rewind_marker$version"
  as_postgres find "$DATA/base" "$DATA"/pg_tblspc/*/"PG_${version}_"* -mindepth 1 -delete 2>/dev/null || true
  copy
  restore_settings
}

copy() {
  local link place options=() spare='' old_version fate="stays in $DATA.old"
  local -A staged=()
  old_version=$(data_version)
  while IFS= read -r place; do
    staged[$place]=$(staging "$place")
    as_postgres rm -rf "$place"{,/}.rejoin-new "$place.rejoin-gone"
    # A part of the old data would be useless.
    [ "${staged[$place]}" = "$place.rejoin-new" ] || { [ "$place" != "$DATA" ] && is_empty "$place"; } || spare=yes
  done < <(places)
  if is_half_rewound || is_unfinished_restore || { [ -z "$unusable" ] && is_spare; }; then spare=yes; fi
  [ -z "$spare" ] || fate='is deleted afterwards'
  ! is_unfinished_restore || fate='that was kept before the restore stays'
  for link in "${!disks[@]}"; do
    place=$(place_of "$link")
    case $link in
      pg_wal) options+=("--waldir=${staged[$place]}") ;;
      *) options+=("--tablespace-mapping=${disks[$link]}=${staged[$place]}") ;;
    esac
  done
  if restore_backup; then
    data_source=backup
  else
    data_source=primary
    [ -z "$restore_error" ] || say "falling back to pg_basebackup, because $restore_error"
    say "copying $primary to ${staged[$DATA]}; any old data $fate"
    base_backup "${staged[$DATA]}" ${options[@]+"${options[@]}"}
  fi
  as_postgres touch "${staged[$DATA]}/standby.signal"
  # A node that has lost its configuration gets the primary's.
  is_there "$kept/postgresql.auto.conf" || as_postgres cp "${staged[$DATA]}/postgresql.auto.conf" "$kept"
  [ -z "$spare" ] || write_version "$rewind_marker$version"
  for link in "${!disks[@]}"; do
    place=$(place_of "$link")
    as_postgres test -d "${staged[$place]}" || continue # dropped on the primary
    as_postgres ln -sfn "${disks[$link]}" "${staged[$DATA]}/$link"
    [ -n "$spare" ] || as_postgres ln -sfn "$place.old" "$DATA/$link"
    install_copy "$place" "${staged[$place]}"
  done
  install_copy "$DATA" "${staged[$DATA]}"
}

install_copy() { if [ "$2" = "$1.rejoin-new" ]; then replace "$1"; else replace_contents "$1"; fi; }

# Prints the ALTER SYSTEM settings from before the fencing. The fence stores the old values in
# synchronous_standby_names.
own_settings() {
  local file=$kept/postgresql.auto.conf fence names="" commit=""
  local drop='default_transaction_read_only|primary_conninfo|primary_slot_name|recovery_target[a-z_]*'
  fence=$(sed -n "s/^synchronous_standby_names = '\"failover-dashboard: nobody, \(.*\)\"'$/, \1/p" "$file")
  if [ -n "$fence" ]; then
    drop+='|synchronous_standby_names'
    [[ $fence != *", instead of "* ]] || names=${fence#*, instead of }
    commit=$(sed -n 's/^, [^,]*, synchronous_commit was \([a-z_]*\).*/\1/p' <<<"$fence")
    [ -z "$commit" ] || drop+='|synchronous_commit'
  fi
  sed -E "/^($drop) *=/d; /^$keep_all_wal$/d" "$file"
  [ -z "$names" ] || printf "synchronous_standby_names = '%s'\n" "${names//\"\"/\"}"
  case $commit in '' | unset) ;; *) setting synchronous_commit "$commit" ;; esac
}

is_there() { [ -e "$1" ] || [ -L "$1" ]; }

# Prints the path of a configuration file and of its includes, up to the server's depth limit (manual, 20.1.5 and 21.1).
included() {
  local depth=${2:-0} directive name part
  printf '%s\n' "$1"
  if [ ! -f "$1" ] || [ "$depth" -gt 10 ]; then return; fi
  while read -r directive name; do
    [[ $name == /* ]] || name=$(dirname "$1")/$name
    if [ "${directive,,}" = include_dir ]; then
      printf '%s\n' "$name"
      for part in "$name"/*.conf; do included "$part" $((depth + 1)); done
    else
      included "$name" $((depth + 1))
    fi
  done < <(
    sed -nE "s/^[[:space:]]*(include(_dir|_if_exists)?)[[:space:]=]+('([^']*)'|\"([^\"]*)\"|([^'\"#[:space:]]+)).*/\1 \4\5\6/Ip" "$1"
    sed -E '/^[[:space:]]*#/d; s/[[:space:],]+/\n/g' "$1" | sed -nE 's/^"?@([^"]+)"?$/list \1/p'
  )
}

# Prints a file's path, or that of the symlink leading to it, relative to the data directory. Prints nothing for a file
# outside it or in one of PostgreSQL's own subdirectories.
within_data() {
  local file parent
  [ -n "$1" ] || return 0
  file=$(cd "$DATA" && realpath -sm -- "$1")
  while [ "$file" != / ]; do
    parent=$(readlink -f "$(dirname "$file")" || true)
    if [[ $parent/ == "$DATA"/* ]]; then
      file=$parent/${file##*/}
      printf '%s\n' "${file#"$DATA"/}" | grep -vE "^($data_files)(/|$)" || true
      return
    fi
    file=$(dirname "$file")
  done
}

# Prints pg_hosts.conf (version 19 and later), its includes, and the certificate, key and CA file that follow the host
# names on each line.
sni_files() {
  local file
  file=$(configured hosts_file)
  included "${file:-${config%/*}/pg_hosts.conf}" | while IFS= read -r file; do
    printf '%s\n' "$file"
    [ ! -f "$file" ] || awk '
      { sub(/\r$/, ""); line = line $0 }
      sub(/\\$/, "", line) { next }
      {
        for (n = 1; n <= 4 && $1 !~ /^include(_dir|_if_exists)?$/ && match(line, /^[ \t]*("[^"]*"|,[ \t]*|[^ \t",#])+/); n++) {
          field = substr(line, 1, RLENGTH); line = substr(line, RLENGTH + 1)
          sub(/^[ \t]+/, "", field); gsub(/"/, "", field)
          if (n > 1) print field
        }
        line = ""
      }' "$file"
  done
}

# Prints this server's configuration files in the data directory. The primary may have different files with these names.
own_files() {
  local name file
  {
    tr ' ' '\n' <<<"$usual_files"
    included "$config"
    included "$(configured hba_file)"
    included "$(configured ident_file)"
    sni_files
    for name in ssl_cert_file ssl_key_file ssl_ca_file ssl_crl_file ssl_crl_dir ssl_dh_params_file krb_server_keyfile; do
      file=$(configured "$name")
      printf '%s\n' "${file#FILE:}"
    done
  } | while IFS= read -r file; do within_data "$file"; done | sort -u
}

lock_data() {
  home=$(getent passwd "$owner" | cut -d : -f 6)
  as_postgres test -w "$home" || die "$owner cannot save the configuration in its home directory '$home'. Nothing was changed."
  kept=$home/.rejoin-$(cksum <<<"$DATA" | cut -d ' ' -f 1)
  as_postgres touch "$kept.lock"
  exec 9<"$kept.lock" # the server must not inherit this descriptor
  flock -n 9 || die "another rejoin.sh is running on $DATA. Nothing was changed."
  # Remembered outside the data directory, for a rebuild after that is lost.
  if [ -L "$DATA/pg_wal" ]; then
    as_postgres ln -sfn "$(readlink -m "$DATA/pg_wal")" "$kept.wal"
  elif [ -d "$DATA/pg_wal" ]; then
    as_postgres rm -f "$kept.wal"
  fi
  known_wal=$(readlink "$kept.wal" || true)
}

# Saves this server's configuration files. An interrupted run may have left the primary's files in place, so the files
# that it saved are reused unless the server has started since.
keep_settings() {
  local file
  if is_there "$kept" && { [ "$kept" -nt "$DATA/postmaster.opts" ] || is_half_rewound; }; then
    say "an earlier run was interrupted; using the configuration that it saved in $kept"
    SLOT=${SLOT:-$(as_postgres sed -n "s/^primary_slot_name = '\(.*\)'$/\1/p" "$kept/postgresql.auto.conf" 2>/dev/null || true)}
    ! is_there "$kept/.slot" || SLOT=${named_slot:-$(as_postgres cat "$kept/.slot")}
    return
  fi
  # Otherwise every setting would read as empty, and the unarchived WAL and the certificates would be lost.
  as_postgres "$BIN/postgres" -D "$DATA" -c "config_file=$config" -C port >/dev/null ||
    die "PostgreSQL cannot read $config. Correct the error above. Nothing was changed."
  trap 'as_postgres rm -rf "$kept" "$kept.new"' EXIT # until something is changed
  as_postgres rm -rf "$kept" "$kept.new"
  as_postgres mkdir -m 700 "$kept.new"
  ! is_there "$DATA/postgresql.auto.conf" || as_postgres cp -a "$DATA/postgresql.auto.conf" "$kept.new"
  as_postgres tee "$kept.new/.slot" <<<"$SLOT" >/dev/null
  own_files | as_postgres tee "$kept.new/.own" >/dev/null
  while IFS= read -r file; do
    is_there "$DATA/$file" || continue
    as_postgres mkdir -p "$(dirname "$kept.new/$file")"
    as_postgres cp -aT "$DATA/$file" "$kept.new/$file" && continue
    [[ $file =~ ^(server|root)\.(crt|key|crl)$ ]] || die "$owner cannot copy the configuration file $DATA/$file. Nothing was changed."
    say "cannot copy $file; skipping it"
  done < <(as_postgres cat "$kept.new/.own")
  as_postgres mv "$kept.new" "$kept"
  as_postgres touch "$kept"
}

# Both pg_rewind and pg_basebackup copy the primary's configuration, certificate and key.
restore_settings() {
  local file towards=$upstream
  [[ $REPLICATION == *dbname* ]] || towards+=' dbname=postgres' # needed only for slot synchronization
  while IFS= read -r file; do
    as_postgres rm -rf "${DATA:?}/$file"
    is_there "$kept/$file" || continue
    as_postgres mkdir -p "$(dirname "$DATA/$file")"
    as_postgres cp -aT "$kept/$file" "$DATA/$file"
  done < <(as_postgres cat "$kept/.own" 2>/dev/null || tr ' ' '\n' <<<"$usual_files") # older versions wrote no .own
  {
    own_settings
    setting primary_conninfo "$towards"
    setting primary_slot_name "$SLOT"
  } | as_postgres tee "$DATA/postgresql.auto.conf" >/dev/null
  # Only a key owned by root may be group-readable, and the copy is not owned by root (manual, 19.9.1).
  while IFS= read -r file; do
    file=$DATA/$(within_data "$file")
    [ ! -f "$file" ] || [ -L "$file" ] || as_postgres chmod 600 "$file"
  done < <(configured ssl_key_file && sni_files | xargs -r -d '\n' env -C "$DATA" grep -ls 'PRIVATE KEY' --)
  forget_targets
  # pg_rewind also copies the primary's .ready files. After a promotion this server would archive that WAL again, and an
  # archive_command that refuses to overwrite would fail forever (manual, 25.3.1).
  [ "$(configured archive_mode)" = always ] || for file in "$DATA"/pg_wal/archive_status/*.ready; do
    ! is_there "$file" || as_postgres mv "$file" "${file%.ready}.done"
  done
  as_postgres touch "$DATA/standby.signal"
  ! is_half_rewound || write_version "$version"
}

# Clears recovery targets left by a point-in-time recovery. With them, a standby would end recovery and accept writes,
# or fail to start (manual, 20.5.6).
forget_targets() {
  local target
  for target in "" _lsn _name _time _xid; do
    [ -z "$(configured "recovery_target$target")" ] || add_setting "recovery_target$target" ""
  done
  [ "$(configured recovery_target_timeline)" = latest ] || add_setting recovery_target_timeline latest
}

add_setting() { setting "$@" | as_postgres tee -a "$DATA/postgresql.auto.conf" >/dev/null; }

# Prints why the data directory cannot be compared with the primary, or nothing if it can.
why_unusable() {
  local own
  own=$(data_version)
  if is_new_host; then
    echo 'is empty'
  elif [[ $own =~ ^[0-9]+$ && $own != "$version" ]]; then
    # Only a standby is certain to hold no data of its own.
    if [ "$own" -gt "$version" ] || [ ! -e "$DATA/standby.signal" ]; then foreign_data "belongs to PostgreSQL $own, but $primary runs $version"; fi
    echo "belongs to PostgreSQL $own"
  elif ! as_postgres "$BIN/pg_controldata" -V >/dev/null; then
    die "cannot run the programs in $BIN. Set BIN in $settings. Nothing was changed."
  elif [ "$own" != "$version" ] || ! read_control || [[ $controlled == *'CRC checksum does not match'* ]]; then
    echo 'is damaged'
  elif own=$(control 'Database system identifier') && [ "$own" != "$system" ]; then
    # Objects that initdb creates have numbers below 16384 (transam.h, FirstNormalObjectId).
    [ -z "$(find "$DATA"/{base,pg_tblspc} -printf '%f\n' | awk '$0 + 0 >= 16384')" ] ||
      foreign_data "has system identifier '$own', but $primary has '$system'"
    echo 'holds a newly initialized database cluster'
  elif [ ! -e "$config" ] || [ ! -d "$DATA/pg_wal" ]; then
    echo 'is incomplete'
  elif is_unfinished_restore; then
    echo 'holds an unfinished restore'
  fi
}

foreign_data() { die "$DATA $1. To discard its data, stop the server, empty the directory and rebuild the node. Nothing was changed."; }

# Replaces a data directory from which nothing but the configuration can be saved.
rebuild_unusable() {
  [ -n "$may_discard" ] || die "$DATA $unusable. Rebuild the node. Nothing was changed."
  [ "$owner" != root ] || die "$DATA must belong to the user that runs PostgreSQL. Nothing was changed."
  say "$DATA $unusable"
  find_unlinked_disks
  room=$(missing_room)
  room=${room:-$(missing_space)}
  [ -z "$room" ] || die "$room. Nothing was changed."
  if ! is_new_host && { [ -e "$config" ] || { is_half_rewound && is_there "$kept"; }; }; then
    keep_settings
  else
    as_postgres rm -rf "$kept"
    as_postgres mkdir -m 700 "$kept"
    as_postgres touch "$kept/.own"
  fi
  [ -e "$DATA/PG_VERSION" ] || ! is_running || write_version "$version" # pg_ctl needs the file
  ! is_running || stop_server
  trap - EXIT
  ! is_new_host || as_postgres chmod 700 "$DATA"
  [ -z "$SLOT" ] || reserve_wal
  replace_data
}

# Stops the primary of a switchover while the target still streams, so that it needs no rewind. Failover Dashboard may
# fail before the promotion, so this script starts the server again in that case. It is then still fenced.
stop_for_switchover() {
  local deadline current failures=0
  if ! is_running || [[ $(configured synchronous_standby_names) != *'failover-dashboard: nobody, term'* ]]; then
    die "no switchover has stopped writes on $DATA. Nothing was changed."
  fi
  trap '' HUP
  exec >/dev/null 2>&1 # a closed connection must not end the script
  stop_server
  read_control
  shutdown_position | as_postgres tee "$kept.stopped" || true
  for ((deadline = SECONDS + 30; SECONDS < deadline && failures < 3; )); do
    if current=$(identify); then [ "$current" = "$identity" ] || return 0; else failures=$((failures + 1)); fi
    sleep 0.2
  done
  start_server
  return 1
}

shutdown_position() { control 'Database cluster state' && control 'Latest checkpoint location' && control 'Time of latest checkpoint'; }

# Checks that the server has not run since stop_for_switchover, and that the new primary has its last WAL record.
stopped_before_fork() {
  [ -z "$rebuild" ] && [ -n "$fork" ] && [ "$(control 'Database cluster state')" = 'shut down' ] &&
    [ "$(cat "$kept.stopped" 2>/dev/null)" = "$(shutdown_position)" ] && ends_before_fork
}

finish() {
  [ "$data_source" = backup ] || start_standby || die "$node failed to start. Check its log. Its original configuration is saved in $kept"
  [ ! -e "$kept/.archived" ] || as_postgres cat "$kept/.archived"
  as_postgres rm -rf "$kept" "$kept.stopped"
  case $data_source in
    backup) say 'data source: the backup (RESTORE)' ;;
    primary) say "data source: the primary (pg_basebackup)${restore_error:+, because $restore_error}" ;;
  esac
  say "$node is a standby of $primary"
}

if (return 0 2>/dev/null); then return; fi # failover-host.sh loads the functions

# Failover Dashboard appends these two arguments. Older versions of this script, which lack the feature, reject them.
if [[ ${*: -2} =~ ^--require\ (save-diverged|base-backup|stop-first|clean-stop)$ ]]; then
  required=${BASH_REMATCH[1]}
  set -- "${@:1:$#-2}"
fi
[ "$required" != base-backup ] || rebuild=yes may_discard=yes
[ $# = 3 ] || [ $# = 4 ] || die "usage: $0 NODE PRIMARY_HOST PRIMARY_PORT [APPLICATION_NAME]"
node=$1 primary=$2:$3
address="host=$(quoted "$2") port=$(quoted "$3")"
upstream="$REPLICATION $address"
[[ $REPLICATION == *application_name* ]] || upstream+=" application_name=$(quoted "${4:-$node}")"
find_server
DATA=$(readlink -f "$DATA") # resolve symlinks
named_slot=$SLOT
SLOT=${SLOT:-$(configured primary_slot_name)}
lock_data
find_disks

identity=$(identify) || identity=
read -r system timeline <<<"$identity"
if [ "$required" = stop-first ] && read_control && ! is_standby && [[ -z $system || $system == "$(control 'Database system identifier')" ]]; then
  stop_server
  die() { say "${*/Nothing was changed/The server was stopped}" >&2; exit 1; }
fi
[ -n "$identity" ] || cannot_connect
if [ -n "$rebuild" ] && wanted=$(primary_version) && [[ $("$BIN/postgres" -V) != *") $wanted"[!0-9]* ]]; then
  die "$primary runs PostgreSQL $wanted, but $BIN has another version. Install it, and set BIN or CLUSTER in $settings. Nothing was changed."
fi
if is_half_rewound || is_unfinished_restore; then may_discard=yes; fi
unusable=$(why_unusable)
if [ -n "$unusable" ]; then
  rebuild_unusable
  finish
  exit
fi
if [ "$required" = clean-stop ]; then
  stop_for_switchover
  exit
fi
read_control
why_copied='REWIND is empty' is_copied=
if is_half_rewound; then
  why_copied="an interrupted pg_rewind has left $DATA unusable"
  say "$why_copied. A base backup is required."
  REWIND=
elif [ -n "$rebuild" ]; then
  why_copied='a rebuild needs one. To copy in place, stop the server and empty its data directory'
  REWIND=
elif ! is_running && [ -e "$kept.stopped" ] && find_fork && stopped_before_fork; then
  is_copied=clean
elif is_new_copy; then
  is_copied=yes
elif [ -n "$REWIND" ] && has_timeline_id_conflict; then
  why_copied="$DATA and $2:$3 have different histories for timeline $timeline, which pg_rewind cannot detect"
  say "$why_copied. A base backup is required."
  REWIND=
fi
room=$(missing_room)
[ -n "$REWIND$is_copied$room" ] || room=$(missing_space)
if [ -n "$room" ] && [ -z "$is_copied" ]; then
  [ -n "$REWIND" ] || die "$room, and $why_copied. Nothing was changed."
  as_rewind 'select' >/dev/null || die "$room, and the REWIND user cannot connect. Nothing was changed."
  say "$room. Only pg_rewind will be tried."
fi

keep_settings
SAVE_DIRECTORY=$(readlink -m "${SAVE_DIRECTORY:-$home/rejoin-saved}")
[[ $SAVE_DIRECTORY/ != "$DATA"/* ]] || die "SAVE_DIRECTORY in $settings must be outside the data directory. Nothing was changed."
was_running=$(! is_running || echo yes)
stop_server
if ! identify >/dev/null; then
  [ -n "$was_running" ] || cannot_connect
  start_server
  die "$2:$3 stopped responding when the local server stopped. The local server was restarted. Check that they are not the same server."
fi

[ -z "$SLOT" ] || reserve_wal
saved_link=$kept/.saved-$timeline # a retry reuses it, unless another failover has moved the fork
find_fork || die "cannot read the timeline history of $2:$3. The server stays stopped."
if [ -z "$is_copied" ] && ! is_half_rewound; then
  [ -z "$fork" ] || [ -e "$saved_link" ] || save_diverged
  trap - EXIT # a retry must not save everything again
  archive_rest
  if [ -e "$saved_link/no-rewind" ]; then
    say "$(cat "$saved_link/no-rewind"). A base backup is required."
    REWIND=
  elif [ -z "$fork" ] && ! is_standby; then
    REWIND= # nothing was saved, so the old data must be kept
  elif [ -n "$REWIND" ]; then
    may_discard=yes # a rewind would discard the same data
  fi
fi
trap - EXIT
[ ! -e "$saved_link" ] || send_report
if [ "$is_copied" = clean ]; then
  say "$DATA was shut down before the promotion, and needs no rewind"
  archive_rest
  as_postgres find "$DATA/pg_replslot" -mindepth 1 -delete # as pg_rewind does: nothing would advance these slots
  may_discard=yes
elif [ -n "$is_copied" ]; then
  say "$DATA was already copied from $2:$3, but has not been started"
elif rewind; then
  is_copied=yes
fi
[ -z "$is_copied" ] || restore_settings
if [ -n "$is_copied" ] && ! finds_wal; then
  say "$DATA lacks WAL that $2:$3 has removed. A base backup is required."
  is_copied=
  may_discard=yes
  find_disks # the rewind may have brought tablespaces
fi
if [ -z "$is_copied" ]; then
  identify >/dev/null || die "$primary stopped responding during the rejoin. The server stays stopped until the next attempt."
  room=$(missing_room)
  room=${room:-$(missing_space)}
  [ -z "$room" ] || die "pg_rewind cannot rejoin the server, and $room. The server stays stopped."
  replace_data
fi
finish
