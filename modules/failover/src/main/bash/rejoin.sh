#!/usr/bin/env bash
# rejoin.sh NODE PRIMARY_HOST PRIMARY_PORT [APPLICATION_NAME]: makes this host's PostgreSQL server a standby of the
# given primary. APPLICATION_NAME is its name in synchronous_standby_names and defaults to NODE.
# Run it on the database host, as postgres or root; see docs/operations/rejoin.md. It uses pg_rewind if possible, and otherwise
# takes a base backup next to the old data. Put settings in /etc/failover-rejoin.conf, as NAME='value':
CLUSTER=                                # Debian: version/name, such as 15/main; required if there are several
DATA=                                   # data directory, if it is not in the Debian or RHEL default location
BIN=                                    # directory of the PostgreSQL binaries
REPLICATION='user=replicator'           # replication connection parameters; put passwords in ~postgres/.pgpass.
                                        # An application_name here overrides the argument
REWIND='user=rewind dbname=postgres'    # pg_rewind connection parameters; empty: always take a base backup
SLOT=                                   # replication slot; defaults to the server's primary_slot_name
COPY_OPTIONS=                           # more options of pg_basebackup, such as --tablespace-mapping=OLD=NEW
ARCHIVE_SECONDS=60                      # time limit for archiving the remaining WAL before the rejoin
START=                                  # start and stop commands, to replace pg_ctlcluster, systemctl
STOP=                                   # or pg_ctl
set -euo pipefail

say() { printf 'rejoin: %s\n' "$*"; }
die() { say "$*" >&2; exit 1; }

[ $# = 3 ] || [ $# = 4 ] || die "usage: $0 NODE PRIMARY_HOST PRIMARY_PORT [APPLICATION_NAME]"
settings=${FAILOVER_REJOIN_CONF:-/etc/failover-rejoin.conf}
# shellcheck source=/dev/null
[ ! -e "$settings" ] || . "$settings"
usual_files='postgresql.conf pg_hba.conf pg_ident.conf server.crt server.key root.crt root.crl'
data_files='base|global|pg_(commit_ts|dynshmem|logical|multixact|notify|replslot|serial|snapshots|stat|stat_tmp|subtrans|tblspc|twophase|wal|xact)'
made_here=.replaced-by-rejoin # marks each .old directory that this script may delete
cd /   # postgres may not have access to the caller's directory

as_postgres() {
  if [ "$(id -u)" = 0 ]; then runuser -u "$owner" -- "$@"; else "$@"; fi
}

# Quote a value for a connection string and for a configuration file (PostgreSQL manual, 34.1.1.1 and 20.1.2).
quoted() { printf "'%s'" "$(printf %s "$1" | sed "s/[\\\\']/\\\\&/g")"; }
setting() { printf "%s = '%s'\n" "$1" "$(printf %s "$2" | sed "s/\\\\/&&/g; s/'/''/g")"; }

find_server() {
  local named=$DATA found unit home
  # Debian keeps the configuration outside the data directory.
  if command -v pg_lsclusters >/dev/null && { [ -n "$CLUSTER" ] || [ ! -e "$DATA/postgresql.conf" ]; }; then
    found=$(pg_lsclusters -h | awk -v want="$CLUSTER" '!want || $1 "/" $2 == want { print $1, $2, $5 }')
    [ "$(grep -c . <<<"$found")" = 1 ] || die "CLUSTER in $settings must name one of: $(pg_lsclusters -h | awk '{ printf "%s/%s ", $1, $2 }')"
    read -r version name owner <<<"$found"
    BIN=${BIN:-/usr/lib/postgresql/$version/bin}
    config=${PG_CLUSTER_CONF_ROOT:-/etc/postgresql}/$version/$name/postgresql.conf
    DATA= # read it from the configuration instead
    DATA=$(configured data_directory)
    [ -s "$DATA/PG_VERSION" ] || die "no data directory at '$DATA'. Check data_directory in $config."
    [ -z "$named" ] || [ "$named" -ef "$DATA" ] || die "DATA in $settings is '$named', but $version/$name uses '$DATA'. Nothing was changed."
    START=${START:-pg_ctlcluster $version $name start}
    STOP=${STOP:-pg_ctlcluster $version $name stop -m fast}
    return
  fi
  [ -n "$DATA" ] || DATA=$({ ls -d /var/lib/pgsql/data /var/lib/pgsql/*/data 2>/dev/null || true; } | tail -n 1)
  [ -s "$DATA/PG_VERSION" ] || die "no data directory at '$DATA'. Set DATA in $settings."
  version=$(cat "$DATA/PG_VERSION") owner=$(stat -c %U "$DATA") config=$DATA/postgresql.conf
  if [ -z "$BIN" ]; then
    for BIN in "/usr/pgsql-$version/bin" "/usr/lib/postgresql/$version/bin" ""; do [ ! -d "$BIN" ] || break; done
    BIN=${BIN:-$(dirname "$(readlink -f "$(command -v pg_rewind)")")}
  fi
  [ "$(id -u)" = 0 ] && [ -z "$START" ] || return 0
  for unit in "postgresql-$version" postgresql; do # the host may have several units; match by PGDATA
    home=$(systemctl show -p Environment "$unit" 2>/dev/null | sed -nE 's/.*[= ]"?PGDATA=([^" ]*).*/\1/p' || true)
    if [ "$home" -ef "$DATA" ]; then START="systemctl start $unit" STOP="systemctl stop $unit"; fi
  done
}

stop_server() {
  if [ -n "$STOP" ]; then
    $STOP || true # it may be down
  elif is_running; then
    as_postgres "$BIN/pg_ctl" -D "$DATA" -m fast -w stop || true
  fi
  ! is_running || die "cannot stop the server in $DATA. Nothing was changed."
}

is_running() { as_postgres "$BIN/pg_ctl" -D "$DATA" status >/dev/null; }

# Without -l the server would keep this script's output open.
start_server() {
  if [ -n "$START" ]; then $START; else as_postgres "$BIN/pg_ctl" -D "$DATA" -l "$DATA/start.log" -w start; fi 9<&-
}

# Succeeds if the server is running. pg_ctl waits only one minute, but after a long base backup the server may replay
# WAL for longer before it accepts connections.
start_standby() { start_server || is_running; }

configured() { as_postgres "$BIN/postgres" ${DATA:+-D "$DATA"} -c "config_file=$config" -C "$1" 2>/dev/null || true; }

# Prints the primary's system identifier and timeline. dbname=replication makes psql use the same .pgpass entry as a
# standby (manual, 34.16).
identify() { as_upstream IDENTIFY_SYSTEM | cut -d ' ' -f 1,2; }
as_upstream() { as_postgres psql -w -XAtq -F ' ' -d "$upstream dbname=replication replication=true" -c "$1"; }

read_control() { controlled=$(as_postgres env LC_ALL=C "$BIN/pg_controldata" -D "$DATA"); }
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
  case $(control 'Database cluster state') in
    'in archive recovery' | 'shut down in recovery') has_other_history ;;
    *) true ;; # it was a primary, and two primaries never share a timeline
  esac
}

# Prints the completed, unarchived WAL files from before the divergence. The new primary streamed them and never
# archives them (walreceiver.c, XLogWalRcvClose). Both pg_rewind and a base backup remove them here.
not_archived() {
  local parent theirs own_parent own end file size
  size=$(control 'Bytes per WAL segment')
  while read -r parent theirs _ <&3 && read -r own_parent own _ <&4 && [ "$parent" = "$own_parent" ]; do
    end=$(lsn "$theirs")
    [ "$end" -le "$(lsn "$own")" ] || end=$(lsn "$own")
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
  done 3< <(primary_history 2>/dev/null | grep /) 4< <(
    as_postgres cat "$DATA/pg_wal/$(printf %08X "$(own_timeline)").history" 2>/dev/null | grep / || true # timeline 1 has none
    echo "$(own_timeline) 7FFFFFFF/FFFFFFFF"
  )
}

# Runs archive_command for a WAL file, as the server does: in the data directory (manual, 25.3.1).
archive() {
  local rest=$archive_command command="" left=$((archive_until - SECONDS))
  [ -n "$rest" ] && [ "$left" -gt 0 ] || return
  while [[ $rest == *%?* ]]; do
    command+=${rest%%%*} rest=${rest#*%}
    case $rest in
      p*) command+=pg_wal/$1 ;;
      f*) command+=$1 ;;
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
    if archive "$file"; then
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
}

rewind() {
  [ -n "$REWIND" ] || return
  local source="$REWIND $address" options=() i seen failed=0 lent=
  # Until its first checkpoint, a promoted server reports its previous timeline and pg_rewind does nothing. Without the
  # privilege to run CHECKPOINT, wait for the next one, which can take minutes.
  as_postgres psql -w -XAtq -d "$source" -c checkpoint || true
  for ((i = 0; ; i++)); do
    seen=$(as_postgres psql -w -XAtq -d "$source" -c 'select timeline_id from pg_control_checkpoint()') || return
    [ "$seen" != "$timeline" ] || break
    [ $i -lt 300 ] || return
    sleep 1
  done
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
  as_postgres "$BIN/pg_rewind" -D "$DATA" --source-server="$source" ${options[@]+"${options[@]}"} || failed=1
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
  local size start parent end timelines=() ends=() i=0 segment file needed="" there=""
  [ -z "$(configured restore_command)" ] || return 0
  read_control
  size=$(control 'Bytes per WAL segment')
  start=$(as_postgres sed -n 's/^START WAL LOCATION: \([^ ]*\).*/\1/p' "$DATA/backup_label" 2>/dev/null || true)
  start=$(lsn "${start:-$(control "Latest checkpoint's REDO location")}")
  while read -r parent end _; do
    [[ $end != */* ]] || timelines+=("$parent") ends+=("$(lsn "$end")")
  done < <(primary_history 2>/dev/null) # the first timeline has none
  timelines+=("$timeline") ends+=($((~(1 << 63))))
  for ((segment = start / size; ; segment++)); do
    # The segment in which a timeline ends belongs to the next timeline (xlog.c, XLogInitNewTimeline).
    while [ "${ends[i]}" -lt $(((segment + 1) * size)) ]; do i=$((i + 1)); done
    file=$(printf %08X%08X%08X "${timelines[i]}" $((segment * size >> 32)) $((segment * size % (1 << 32) / size)))
    # A preallocated segment has a different page address, or none (xlog_internal.h, XLogPageHeaderData).
    [ "$(od -An -t u8 -j 8 -N 8 "$DATA/pg_wal/$file")" -eq $((segment * size)) ] || break
    needed=$file
  done 2>/dev/null # the last is often missing
  [ "${needed:0:8}" = "${file:0:8}" ] || needed=$file # the timeline changed, or there is no local WAL
  [ -z "$REWIND" ] || there=$(as_postgres psql -w -XAtq -d "$REWIND $address" \
    -c "select (pg_stat_file('pg_wal/$needed', true)).size is not null" || true)
  [ "$there" != f ]
}

# Finds the WAL and tablespace directories that COPY_OPTIONS does not map. They may be on separate disks.
find_disks() {
  mapfile -t disks < <(
    [[ $COPY_OPTIONS == *--waldir* ]] || echo "$DATA/pg_wal"
    [[ $COPY_OPTIONS =~ (^| )(-T|--tablespace-mapping) ]] || as_postgres find "$DATA/pg_tblspc" -type l
  )
}

# Prints why a base backup cannot replace the old data on the same disks, or nothing if it can.
missing_room() {
  local part place
  for part in "$DATA" ${disks[@]+"${disks[@]}"}; do
    place=$(readlink -f "$part")
    if mountpoint -q "$place"; then
      echo "$place is a mount point, so a base backup cannot replace it"
    elif ! as_postgres test -w "$(dirname "$place")"; then
      echo "$owner cannot write a base backup to $(dirname "$place")"
    elif [[ $place != "$DATA"/* ]] && is_there "$place.old" && ! is_there "$place.old/$made_here"; then
      echo "$place.old was not created by this script and must be moved to make room for the old data"
    elif [[ $part == */pg_tblspc/* ]] && as_postgres ls "$place" | grep -v "^PG_${version}_" >/dev/null; then
      echo "$place contains files other than this server's tablespace, so a base backup cannot replace it"
    else
      continue
    fi
    return
  done
}

# Prints which disk is too small for a base backup. A backup that runs out of space would be retried and would keep
# filling shared disks. WAL is not counted, because it accumulates while archiving fails.
kilobytes() { { as_postgres du -skc --exclude=pg_wal "$@" 2>/dev/null || true; } | tail -n 1 | cut -f 1; }
missing_space() {
  local part place disk free
  local -A needed=() places=() # by disk: several parts may share one
  for part in "$DATA" ${disks[@]+"${disks[@]}"}; do
    [ "$part" != "$DATA/pg_wal" ] || continue
    place=$(readlink -f "$part")
    disk=$(stat -c %d "$(dirname "$place")")
    places[$disk]=${places[$disk]:-$place}
    # Leftovers of an earlier run are deleted first.
    needed[$disk]=$((${needed[$disk]:-0} + $(kilobytes "$place") - $(kilobytes "$place.rejoin-new" "$place.rejoin-gone")))
  done
  for disk in "${!needed[@]}"; do
    free=$(($(df -k --output=avail "$(dirname "${places[$disk]}")" | tail -n 1)))
    [ "${needed[$disk]}" -gt "$free" ] || continue
    echo "a base backup next to ${places[$disk]} needs $((needed[$disk] >> 10)) MB, but only $((free >> 10)) MB are free"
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

copy() {
  local part place options=() spare=
  ! is_spare || spare=yes
  say "copying $1 to $DATA.rejoin-new; the old data stays in $DATA.old"
  as_postgres rm -rf "$DATA.rejoin-new" "$DATA.rejoin-gone"
  for part in ${disks[@]+"${disks[@]}"}; do
    [ -L "$part" ] || continue
    place=$(readlink -f "$part")
    as_postgres rm -rf "$place.rejoin-new" "$place.rejoin-gone"
    case $part in
      */pg_wal) options+=("--waldir=$place.rejoin-new") ;;
      *) options+=("--tablespace-mapping=$(readlink "$part")=$place.rejoin-new") ;;
    esac
  done
  # A base backup must never count as a synchronous standby, so it uses an unlisted name. If "*" matches every name, it
  # streams without a slot and therefore reports no flush position (receivelog.c, ReceiveXlogStream).
  if [[ $(as_upstream 'SHOW synchronous_standby_names') == *'*'* ]]; then
    options+=(--no-slot)
  elif [ -n "$SLOT" ]; then
    options+=(-S "$SLOT")
  fi
  # shellcheck disable=SC2086 # several options
  as_postgres "$BIN/pg_basebackup" -d "$upstream application_name=rejoin.sh" -D "$DATA.rejoin-new" -c fast -X stream \
    ${options[@]+"${options[@]}"} $COPY_OPTIONS
  for part in ${disks[@]+"${disks[@]}"}; do
    place=$(readlink -f "$part")
    as_postgres test -d "$place.rejoin-new" || continue # inside the data directory, or dropped on the primary
    as_postgres ln -sfn "$(readlink "$part")" "$DATA.rejoin-new${part#"$DATA"}"
    [ -n "$spare" ] || as_postgres ln -sfn "$place.old" "$part"
    replace "$place"
  done
  replace "$DATA"
}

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
  sed -E "/^($drop) *=/d" "$file"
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

# Prints this server's configuration files in the data directory. The primary may have different files with these names.
own_files() {
  local name file
  {
    tr ' ' '\n' <<<"$usual_files"
    included "$config"
    included "$(configured hba_file)"
    included "$(configured ident_file)"
    for name in ssl_cert_file ssl_key_file ssl_ca_file ssl_crl_file ssl_crl_dir ssl_dh_params_file krb_server_keyfile; do
      file=$(configured "$name")
      printf '%s\n' "${file#FILE:}"
    done
  } | while IFS= read -r file; do within_data "$file"; done | sort -u
}

# Saves this server's configuration files. An interrupted run may have left the primary's files in place, so the files
# that it saved are reused unless the server has started since.
keep_settings() {
  local file
  home=$(getent passwd "$owner" | cut -d : -f 6)
  as_postgres test -w "$home" || die "$owner cannot save the configuration in its home directory '$home'. Nothing was changed."
  kept=$home/.rejoin-$(cksum <<<"$DATA" | cut -d ' ' -f 1)
  as_postgres touch "$kept.lock"
  exec 9<"$kept.lock" # the server must not inherit this descriptor
  flock -n 9 || die "another rejoin.sh is running on $DATA. Nothing was changed."
  if is_there "$kept" && [ "$kept" -nt "$DATA/postmaster.opts" ]; then
    say "an earlier run was interrupted; using the configuration that it saved in $kept"
    SLOT=${SLOT:-$(as_postgres sed -n "s/^primary_slot_name = '\(.*\)'$/\1/p" "$kept/postgresql.auto.conf")}
    return
  fi
  trap 'as_postgres rm -rf "$kept" "$kept.new"' EXIT # until something is changed
  as_postgres rm -rf "$kept" "$kept.new"
  as_postgres mkdir -m 700 "$kept.new"
  ! is_there "$DATA/postgresql.auto.conf" || as_postgres cp -a "$DATA/postgresql.auto.conf" "$kept.new"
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
  file=$DATA/$(within_data "$(configured ssl_key_file)")
  [ ! -f "$file" ] || [ -L "$file" ] || as_postgres chmod 600 "$file"
  forget_targets
  # pg_rewind also copies the primary's .ready files. After a promotion this server would archive that WAL again, and an
  # archive_command that refuses to overwrite would fail forever (manual, 25.3.1).
  [ "$(configured archive_mode)" = always ] || for file in "$DATA"/pg_wal/archive_status/*.ready; do
    ! is_there "$file" || as_postgres mv "$file" "${file%.ready}.done"
  done
  as_postgres touch "$DATA/standby.signal"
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

node=$1
address="host=$(quoted "$2") port=$(quoted "$3")"
upstream="$REPLICATION $address"
[[ $REPLICATION == *application_name* ]] || upstream+=" application_name=$(quoted "${4:-$node}")"
find_server
DATA=$(readlink -f "$DATA") # resolve symlinks
find_disks
SLOT=${SLOT:-$(configured primary_slot_name)}

identity=$(identify) || die "cannot connect to $2:$3 as the REPLICATION user. Check its pg_hba.conf and the local .pgpass of $owner. Nothing was changed."
read -r system timeline <<<"$identity"
read_control
own=$(control 'Database system identifier')
[ "$system" = "$own" ] || die "$2:$3 has system identifier '$system', but $DATA has '$own'. Nothing was changed."
why_copied='REWIND is empty' is_copied=
if is_new_copy; then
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
  as_postgres psql -w -XAtq -d "$REWIND $address" -c 'select' >/dev/null || die "$room, and the REWIND user cannot connect. Nothing was changed."
  say "$room. Only pg_rewind will be tried."
fi

keep_settings
stop_server
if ! identify >/dev/null; then
  start_server
  die "$2:$3 stopped responding when the local server stopped. The local server was restarted. Check that they are not the same server."
fi

[ -z "$SLOT" ] || reserve_wal
if [ -n "$SLOT" ] && ! as_postgres "$BIN/pg_receivewal" -d "$upstream" --slot="$SLOT" --create-slot --if-not-exists; then
  say "cannot create slot $SLOT on $2:$3. The standby will stream without a slot."
  SLOT=
fi
[ -n "$is_copied" ] || archive_rest
trap - EXIT
if [ -n "$is_copied" ]; then
  say "$DATA was already copied from $2:$3, but has not been started"
elif rewind; then
  is_copied=yes
fi
[ -z "$is_copied" ] || restore_settings
if [ -n "$is_copied" ] && ! finds_wal; then
  say "$DATA lacks WAL that $2:$3 has removed. A base backup is required."
  is_copied=
  find_disks # the rewind may have brought tablespaces
  room=$(missing_room)
fi
if [ -z "$is_copied" ]; then
  room=${room:-$(missing_space)}
  [ -z "$room" ] || die "pg_rewind cannot rejoin the server, and $room. The server stays stopped."
  copy "$2:$3"
  restore_settings
fi
start_standby || die "$node failed to start. Check its log. Its original configuration is saved in $kept"
as_postgres rm -rf "$kept"
say "$node is a standby of $2:$3"
