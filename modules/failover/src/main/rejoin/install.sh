# Replaces the database files of each place with those in its directory .rejoin-new. The data directory is marked as
# unusable meanwhile, and $state/.install records the plan, so that the next run can complete it.

old_marker=.replaced-by-rejoin # marks a directory of previous data as this script's, and holds its old_data

remove_staging() {
  local place
  for place in "${places[@]}"; do remove "$place"{,/}.rejoin-{new,gone} "$place/.rejoin-ready"; done
}

prepare_places() {
  remove_staging
  as_postgres mkdir -p -m 700 "${places[@]}"
}

is_plain_wal_directory() { [ "$1" = "$DATA/pg_wal" ] && ! mountpoint -q "$1"; }

can_keep_beside() { # PLACE
  local parent=${1%/*}/
  [[ $1 != "$DATA"/* ]] && ! mountpoint -q "$1" && [ "$(stat -c %d "$1")" = "$(stat -c %d "$parent")" ] && as_postgres test -w "$parent"
}

# Deletes previous data after SAVE_DAYS, and also if it is redundant or saved and newer data needs its name. Unique data
# may be the only copy of lost rows, so only a user deletes it.
expire_old_data() {
  local place old
  for place in "${places[@]}"; do
    for old in "$place".old{,-*} "$place"/.rejoin-old/*; do
      grep -qsxE 'redundant|saved|behind' "$old/$old_marker" || continue
      [ -n "$(find "$old/$old_marker" -mmin "+$((SAVE_DAYS * 1440))")" ] ||
        { [[ $old_data =~ ^(saved|unique)$ ]] && grep -qxE 'redundant|saved' "$old/$old_marker"; } || continue
      # The marker goes last, so that the next run recognizes the rest.
      { as_postgres find "$old" -xdev -mindepth 1 ! -name "$old_marker" -delete && remove "$old"; } || say "warning: cannot delete $old"
    done
  done
}

# Prints where the previous files of a place go, given keep, suffix and stamp.
old_directory() { # PLACE
  if [ -z "$keep" ]; then
    echo "$1/.rejoin-gone"
  elif is_plain_wal_directory "$1"; then
    echo "$(old_directory "$DATA")/pg_wal"
  elif can_keep_beside "$1"; then
    echo "$1$suffix"
  else # base backups and pg_rewind do not copy a directory with this prefix to other nodes
    echo "$1/.rejoin-old/pgsql_tmp-$stamp"
  fi
}

# Unique data is always kept. Other usable data is kept if that is possible outside the data directory.
installation_plan() {
  local link place keep=yes suffix=.old stamp kind=$old_data
  stamp=$(date -u +%Y%m%dT%H%M%SZ)-$$
  for place in "${places[@]}"; do
    if is_plain_wal_directory "$place"; then continue; fi
    [ -z "$(find "$place.old" -maxdepth 0 ! \( -type d -empty -user "$owner" \) 2>/dev/null)" ] || suffix=.old-$stamp
    [ "$old_data" = unique ] || can_keep_beside "$place" || keep=''
  done
  [[ $old_data != useless && ($old_data != redundant || $suffix == .old) ]] || keep=''
  # A server that only fell behind has no rows of its own, although the WAL to prove that is gone.
  if [ "$old_data" = unique ] && is history behind; then kind=behind; fi
  echo "$kind ${old_version:-$version}"
  for link in "${!places[@]}"; do printf '%s\t%s\t%s\n' "$link" "${places[$link]}" "$(old_directory "${places[$link]}")"; done
}

# Gives the staged data directory the links that it needs at its final location.
link_tablespaces() {
  local link target
  for link in "${!places[@]}"; do
    [[ $link == pg_tblspc/* && -L $DATA/.rejoin-new/$link ]] || continue
    target=$(readlink "$DATA/$link" || source_location "$link")
    as_postgres ln -sfn "$target" "$DATA/.rejoin-new/$link"
  done
}

install_staged() {
  local place plan
  ! is_running || die "the server in $DATA was started during the copy, so its files were not replaced. Keep it stopped, and try again."
  link_tablespaces
  # The source may have dropped a tablespace.
  for place in "${places[@]}"; do as_postgres mkdir -p "$place/.rejoin-new"; done
  plan=$(installation_plan)
  write_file "$state/.install" "$plan"
  restart_on_failure='' outcome='The server stays stopped.'
  mark_unusable
  complete_installation
}

# Keeps what an administrator has put among the database files.
carry_over_own_files() { # LINK
  local file place=${places[$1]}
  while IFS= read -r -d '' file; do
    [ ! -L "$place/$file" ] || remove "$place/.rejoin-new/$file"
    if is_there "$place/.rejoin-new/$file" || [ ! -d "$place/.rejoin-new/${file%/*}" ]; then continue; fi
    as_postgres mv "$place/$file" "$place/.rejoin-new/$file"
  done < <(database_tree "$1" -path './*/*' \( -type l -name pgsql_tmp -o -type f ! -user "$owner" ! -name '[0-9]*' -o \
    -regex '\./(base|global)/[^0-9/][^/]*' ! -name 'pg_internal.init*' ! -name 'pgsql_tmp*' \) -print0)
}

# The name of the staging directory shows how far an earlier run got.
swap_place() { # LINK OLD_DIRECTORY
  local place=${places[$1]}
  if [ -d "$place/.rejoin-new" ]; then
    carry_over_own_files "$1"
    as_postgres mkdir -p -m 700 "$2"
    database_entries "$1" "$place" -exec mv -t "$2" {} +
    "${flush[@]}" "$2" "$place"
    as_postgres mv -T "$place"/.rejoin-{new,ready}
    "${flush[@]}" "$place"
  fi
  database_entries "$1" "$place/.rejoin-ready" -exec mv -t "$place" {} +
  "${flush[@]}" "$place"
}

# Adds the configuration and the links that the previous data needs to start.
make_startable() {
  local link old=${old_directories[.]}
  [ ! -s "$old/PG_VERSION" ] || return 0
  (cd "$DATA" && as_postgres find . -xdev -mindepth 1 -regextype posix-extended -regex "\./($data_names|pg_wal|PG_.*|\.rejoin-.*)" -prune -o \
    \( -type l -o -type f -size -1024k -readable \) -exec cp -Pf --parents -t "$old" {} + 2>/dev/null) || true
  as_postgres chmod 700 "$old"
  is_there "$old/pg_stat_tmp" || as_postgres mkdir "$old/pg_stat_tmp"
  for link in "${!places[@]}"; do
    as_postgres tee "${old_directories[$link]}/$old_marker" <<<"$old_data" >/dev/null
    if [[ -L $old/$link || ($link == pg_wal && ! -e $old/pg_wal) ]]; then as_postgres ln -sfn "${old_directories[$link]}" "$old/$link"; fi
  done
  write_file "$old/PG_VERSION" "$old_version"
}

complete_installation() {
  local link place old
  local -A old_directories=()
  remove "$state/.rewind"
  places=()
  {
    read -r old_data old_version
    while IFS=$'\t' read -r link place old; do places[$link]=$place old_directories[$link]=$old; done
  } <"$state/.install"
  for link in "${!places[@]}"; do swap_place "$link" "${old_directories[$link]}"; done
  is_there "$DATA/pg_wal" || as_postgres ln -s "${places[pg_wal]}" "$DATA/pg_wal"
  is_there "$DATA/pg_stat_tmp" || as_postgres mkdir -m 700 "$DATA/pg_stat_tmp"
  if [ "${old_directories[.]}" != "$DATA/.rejoin-gone" ]; then
    make_startable
    say "the previous data is in ${old_directories[.]}$([[ ! $old_data =~ ^(unique|behind)$ ]] || echo ', and may hold rows that the source lacks')"
    [ "$old_data" != unique ] || say 'no later copy deletes it. Delete it when you no longer need it'
  fi
  configure_standby
  mark_usable
  discard_installation
}

# Without the marker, a recorded installation is either complete or has not begun.
discard_installation() {
  local place
  [ -e "$state/.install" ] && ! is_marked || return 0
  while IFS=$'\t' read -r _ place _; do
    [ -z "$place" ] || remove "$place"/.rejoin-{new,ready,gone}
  done <"$state/.install"
  remove "$state/.install"
}
