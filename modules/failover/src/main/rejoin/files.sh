# Separates the database files, which a rejoin replaces, from the node's own files, which it never touches.
# A "place" is a directory with database files: the data directory, the WAL directory or a tablespace.

data_names='base|global|pg_(commit_ts|dynshmem|logical|multixact|notify|replslot|serial|snapshots|stat|subtrans|tblspc|twophase|xact)'
data_names+='|(backup_label|tablespace_map)(\.old)?|backup_manifest|recovery\.signal|postmaster\.pid|\.restored-by-rejoin'
data_names+=${EXTENSION_DATA:+|$EXTENSION_DATA}
wal_names='[0-9A-F]{24}(\.partial|\.[0-9A-F]{8}\.backup)?|[0-9A-F]{8}\.history|archive_status|summaries|RECOVERY(XLOG|HISTORY)|xlogtemp\.[0-9]+'
rewind_marker=0-interrupted-pg_rewind-of-
declare -A places=() # by the path that leads to each from the data directory: ".", "pg_wal" or "pg_tblspc/OID"

names_in() { # LINK
  case $1 in
    .) echo "$data_names$([ -n "${places[pg_wal]-}" ] || echo '|pg_wal')" ;;
    pg_wal) echo "$wal_names" ;;
    *) echo "PG_($version|$old_version)_[0-9]+" ;;
  esac
}

# Runs find on the top-level database files of a place, or of its staging directory.
database_entries() { # LINK DIRECTORY [EXPRESSION...]
  as_postgres env LC_ALL=C find "$2" -mindepth 1 -maxdepth 1 -regextype posix-extended -regex ".*/($(names_in "$1"))" "${@:3}"
}

# Runs find on everything below them, with relative paths. The periodic check does not enter the databases.
database_tree() { # LINK EXPRESSION...
  (cd "${places[$1]}" && as_postgres env LC_ALL=C find . -xdev -mindepth 1 ${periodic:+-maxdepth 2} -regextype posix-extended \
    ! -regex "\./($(names_in "$1"))(/.*)?" -prune -o \( "${@:2}" \))
}

# Checks for a data directory without database files, or with an interrupted base backup: pg_control is copied last.
# Only a requested rebuild fills it, because an unmounted volume looks the same.
is_new_host() {
  [ -n "$rebuild" ] && [ ! -e "$DATA/global/pg_control" ] || return
  grep -qsx 'LABEL: rejoin.sh' "$DATA/backup_label" && return
  ! compgen -G "$DATA/*/PG_VERSION" >/dev/null && ! compgen -G "$DATA/pg_wal/0*" >/dev/null &&
    [ -z "$(find "$DATA" -mindepth 1 -maxdepth 1 -regextype posix-extended -regex ".*/($data_names)" 2>&1)" ]
}

data_version() { sed "s/^$rewind_marker//" "$DATA/PG_VERSION" 2>/dev/null || true; }

# A half-replaced data directory can look like a cleanly stopped primary. PG_VERSION therefore carries a marker:
# PostgreSQL does not start with a wrong version.
mark_unusable() { is_marked || write_file "$DATA/PG_VERSION" "$rewind_marker$version"; }
mark_usable() { write_file "$DATA/PG_VERSION" "$version"; }
is_marked() { grep -qs "^$rewind_marker" "$DATA/PG_VERSION"; }

# Finds the local places, and those that the source has in addition.
find_places() {
  local link location
  old_version=$(data_version | tr -cd 0-9)
  places=([.]=$DATA) reused_location=''
  if is_there "$DATA/pg_wal"; then
    location=$DATA/pg_wal
  else
    location=${WAL_DIRECTORY:-$(readlink "$state.wal" || wal_directory_of_primary)}
  fi
  places[pg_wal]=$(readlink -m "${location:-$DATA/pg_wal}")
  tablespaces_known=yes
  tablespaces=$(source_tablespaces) || tablespaces_known=''
  while IFS='|' read -r link location; do
    [ -z "$link" ] || is_relocated "$link" || places[$link]=$(readlink -m "$location")
  done <<<"$tablespaces"
  for link in "$DATA"/pg_tblspc/*; do
    [ -L "$link" ] || continue
    location=$(readlink -m "$link") link=${link#"$DATA"/}
    if is_location_reused "$link" "$location"; then reused_location=$location; else places[$link]=$location; fi
  done
}

# Checks whether the source has dropped this tablespace and created another in the same directory.
is_location_reused() { [[ -z ${places[$1]-} && $(printf '\n%s\n.' "${places[@]}") == *$'\n'"$2"$'\n'* ]]; }

is_relocated() { # LINK
  case $1 in
    .) false ;;
    pg_wal) [[ $COPY_OPTIONS == *--waldir* ]] ;;
    *) [[ $COPY_OPTIONS =~ (^| )(-T|--tablespace-mapping) ]] ;;
  esac
}

# Remembered outside the data directory, for a rebuild after that is lost.
remember_wal_directory() {
  if [ -L "$DATA/pg_wal" ]; then
    as_postgres ln -sfn "$(readlink -m "$DATA/pg_wal")" "$state.wal"
  elif [ -d "$DATA/pg_wal" ]; then
    remove "$state.wal"
  fi
}

existing_parent() { if [ -e "$1" ]; then echo "$1"; else existing_parent "$(dirname "$1")"; fi; }

is_linked() { # PLACE
  local link
  for link in "$DATA" "$DATA/pg_wal" "$DATA"/pg_tblspc/*; do [ ! "$link" -ef "$1" ] || return 0; done
  return 1
}

# Prints a link, mount point or foreign directory that would be lost with the database files, or stop their replacement.
fixed_entry() { # LINK
  database_tree "$1" -type l ! -name pgsql_tmp ! -path './pg_tblspc/*' -printf '%P is a symbolic link\n' -o \
    -type d ! \( -writable -readable -executable \) -printf "%P is not writable for $owner\n" -prune
  findmnt -ln -o TARGET | PLACE=${places[$1]}/ awk 'index($0, ENVIRON["PLACE"]) == 1 { print substr($0, length(ENVIRON["PLACE"]) + 1) }' |
    sed -nE "/^($(names_in "$1"))(\/|$)/s/$/ is a mount point/p"
}

# Prints why the database files cannot be replaced, or nothing if they can.
why_not_replaceable() {
  local link place entry occupied=''
  for link in "${!places[@]}"; do
    place=${places[$link]}
    if [[ -L $DATA/$link && ! -d $place ]]; then
      echo "$place does not exist. Mount or create it"
    elif ! as_postgres test -w "$(existing_parent "$place")"; then
      echo "$owner cannot write to $place. Create it for that user"
    elif [ ! -d "$place" ]; then
      continue
    elif entry=$(fixed_entry "$link" | sed -n 1p); [ -n "$entry" ]; then
      echo "$place/$entry, so the database files cannot be replaced. Make it an ordinary file or directory of $owner, or move it"
    else
      # Without a link, nothing shows that the files are this server's.
      is_linked "$place" || [ -z "$(database_entries "$link" "$place")" ] || occupied+=" $place"
      continue
    fi
    return
  done
  [ -z "$occupied" ] || echo "the copy needs these directories, which are not empty:$occupied. Empty them, and rebuild again"
}

# Prints which disk is too small. MEASURE prints the kilobytes that a place needs.
missing_space() { # DESCRIPTION MEASURE
  local link place disk free
  local -A needed=() examples=() # by disk: several places may share one
  for link in "${!places[@]}"; do
    place=$(existing_parent "${places[$link]}")
    disk=$(stat -c %d "$place")
    examples[$disk]=${examples[$disk]:-$place}
    # Leftovers of an earlier run are deleted first.
    needed[$disk]=$((${needed[$disk]:-0} + $("$2" "$link") - $(kilobytes "${places[$link]}"{,/}.rejoin-{new,gone})))
  done
  for disk in "${!needed[@]}"; do
    free=$(($(df -k --output=avail "${examples[$disk]}" | tail -n 1)))
    [ "${needed[$disk]}" -gt "$free" ] || continue
    echo "$1 in ${examples[$disk]} needs $((needed[$disk] >> 10)) MB, but only $((free >> 10)) MB are free"
    return
  done
}

# WAL is not counted, because it accumulates while archiving fails.
copy_kilobytes() { # LINK
  { [[ $1 == pg_wal || ! -d ${places[$1]} ]] || database_tree "$1" -printf '%k\n'; } | awk '{ sum += $1 } END { printf "%.0f", sum }'
}

# pg_rewind adds what the files in source_files have grown by, before it deletes anything.
rewind_kilobytes() { # LINK
  {
    [ ! -d "${places[$1]}" ] || database_tree "$1" -type f -size +1000k -printf '-%s|%P\n'
    if [ "$1" = . ]; then sed -E '/[|]pg_(wal|tblspc)\//d'; else sed -n "s,|$1/,|,p"; fi <<<"$source_files"
  } | awk -F '|' '{ growth[$2] += $1 } END { for (file in growth) if (growth[file] > 0) sum += growth[file]; printf "%.0f", sum / 1024 }'
}
