# Replaces the database files with a full copy.

data_source=''
inherited=() # the files that this node lacked, and got from the copy

# Prints the path of a tablespace on the source. Without the REWIND user, that must be the local path.
source_location() { sed -n "s,^$1|,,p" <<<"$tablespaces" | grep . || readlink "$DATA/$1"; }

# Estimates the size from the local data, if there is any. Failover Dashboard reads this sentence from the output.
describe_copy() {
  local link total=0 size=''
  for link in "${!places[@]}"; do total=$((total + $(copy_kilobytes "$link"))); done
  ((total < 1024)) || size=" of about $((total >> 10)) MB"
  echo "A base backup$size is required"
}

base_backup() {
  local link location options=(-D "$DATA/.rejoin-new" -c fast -X stream) output
  for link in "${!places[@]}"; do
    case $link in
      pg_wal) options+=("--waldir=${places[$link]}/.rejoin-new") ;;
      pg_tblspc/*)
        location=$(source_location "$link")
        options+=("--tablespace-mapping=${location//=/\\=}=${places[$link]//=/\\=}/.rejoin-new")
        ;;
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
  output=$(as_client "$REPLICATION" env LC_ALL=C "$BIN/pg_basebackup" -d "$timeouts $upstream application_name=rejoin.sh" "${options[@]}" $COPY_OPTIONS 2>&1) ||
    fail "the copy failed: $(grep -m 1 ' error: ' <<<"$output" || head -n 1 <<<"$output")."
}

inherit() { # NAME
  if is_there "$DATA/$1" || ! is_there "$DATA/.rejoin-new/$1"; then return; fi
  as_postgres mv "$DATA/.rejoin-new/$1" "$DATA"
  inherited+=("$DATA/$1")
}

# A node without configuration gets the source's files, except for private keys.
inherit_configuration() {
  local name
  while IFS= read -r -d '' name; do
    [[ ! $name =~ ^($data_names|pg_wal|PG_VERSION|postgresql\.conf|standby\.signal|\.rejoin-.*)$ ]] || continue
    as_postgres find "$DATA/.rejoin-new/$name" -type f -regextype posix-extended \
      \( -iregex '.*\.(key|keytab|p12|pfx|pk8)' -o -size -1024k -exec grep -q 'PRIVATE KEY-----' {} \; \) -delete
    inherit "$name"
  done < <(find "$DATA/.rejoin-new" -mindepth 1 -maxdepth 1 -printf '%f\0')
  inherit postgresql.conf # last, so that a retry repeats this step
}

# The inherited configuration may name a key that was not copied.
create_missing_key() {
  local key certificate
  [ "$(configured ssl)" = on ] || return 0
  key=$(cd "$DATA" && realpath -m -- "$(configured ssl_key_file)") certificate=$(cd "$DATA" && realpath -m -- "$(configured ssl_cert_file)")
  [[ ! -s $key && $key == "$DATA"/* && $certificate == "$DATA"/* ]] || return 0
  [ ! -e "$certificate" ] || as_postgres mv -f "$certificate"{,.without-key}
  as_postgres openssl req -x509 -newkey rsa:2048 -nodes -days 365 -subj "/CN=$node" -keyout "$key" -out "$certificate" 2>/dev/null ||
    fail "the private key of $primary is not copied, and openssl could not create one. Install $key and $certificate."
  say "warning: the private key of $primary is not copied, so $certificate is self-signed. Replace it if clients verify it."
}

# Unusable files make room for their replacement.
delete_broken_data() {
  as_postgres find "$DATA/base" "$DATA"/pg_tblspc/*/"PG_${version}_"* -type f -user "$owner" -name '[0-9]*' -delete 2>/dev/null || true
}

copy() {
  local link
  remove "$state/.rewind"
  find_places # a rewind or replay may have created or dropped tablespaces
  for link in "${!places[@]}"; do ! is_relocated "$link" || unset "places[$link]"; done
  [[ -e $DATA/pg_wal || ${places[pg_wal]-} != "$DATA/pg_wal" ]] ||
    say "the WAL will be in $DATA. If it belongs on another disk, set WAL_DIRECTORY in $settings."
  ! is_new_host || as_postgres chmod 700 "$DATA"
  prepare_places
  if is data 'broken|rewinding' && [ -n "$(missing_space 'a base backup' copy_kilobytes)" ]; then delete_broken_data; fi
  if restore_backup; then
    data_source=backup
  elif [ -n "$restore_target" ]; then
    fail "no backup was restored, because ${restore_error/RESTORE /RESTORE_TO }."
  else
    data_source=primary
    [ -z "$restore_error" ] || say "falling back to pg_basebackup, because $restore_error"
    say "copying $primary to $DATA/.rejoin-new"
    base_backup
  fi
  if is_new_host || [ ! -e "$config" ] || ((${#inherited[@]} > 1)); then inherit_configuration; fi
  inherit postgresql.auto.conf
  create_missing_key
  expire_old_data
  install_staged
}

# Uses the user's backup if that yields a streaming standby, and otherwise a copy of the primary.
replace_data() {
  copy
  [ "$data_source" = backup ] || return 0
  if [ -n "$restore_target" ]; then
    configure_recovery
    replay_to_target
    return
  fi
  catch_up
  [ -n "$restore_error" ] || return 0
  mark_unusable
  fact[data]=broken old_data=useless
  remove ${inherited[@]+"${inherited[@]}"} # the primary's files are newer than the backup's
  copy
}
