# shellcheck shell=bash
# Removes what setup added to one host, and prints each change and what stays. With PEERS, the host remains a node, and only
# a retired node's entries are removed. It is safe to repeat, and restarts no server. The upper-case variables are set above it.
# shellcheck source=modules/client/src/main/resources/org/failoverdashboard/client/setup/server.sh
. server.sh
# shellcheck source=modules/client/src/main/resources/org/failoverdashboard/client/setup/edit.sh
. edit.sh

backup_suffix= # a copy would keep the passwords and the key
state=$(rejoin_state)
declare -A removed=() # also in a dry run

stays() { echo "stays: $*"; }
has_block() { grep -qsE "^# BEGIN failover setup: ($2)"$'\r?$' "$1"; }

# remove USER DESCRIPTION FILE...
remove() {
  local file found=()
  for file in "${@:3}"; do [[ ! -e $file && ! -L $file ]] || found+=("$file") removed[$file]=yes; done
  if [ ${#found[@]} -gt 0 ] && change "$2 (${found[*]})"; then as_user "$1" rm -rf -- "${found[@]}"; fi
}

# filter_blocks NAMES REMOVED KEPT: copies standard input without the REMOVED lines of the matching blocks. KEPT lines move
# below their block, where a later setup leaves them alone. Without PEERS, the markers are removed too.
filter_blocks() {
  REMOVED=$2 KEPT=$3 awk -v name="failover setup: ($1)\$" -v marked="${PEERS:+1}" '
    function listed(list) { return line != "" && index("\n" ENVIRON[list] "\n", "\n" line "\n") }
    { line = $0; sub(/\r$/, "", line) }
    line ~ "^# BEGIN " name { inside = 1; if (marked) print; next }
    line ~ "^# END " name { inside = 0; if (marked) print; printf "%s", moved; moved = ""; next }
    inside && listed("KEPT") { if (marked) moved = moved $0 "\n"; else print; next }
    !inside || !listed("REMOVED")
    END { printf "%s", moved }'
}

# shorten_file FILE USER CONTENT DESCRIPTION: deletes the file if nothing is left.
shorten_file() {
  if [[ -n $3 || -L $1 ]]; then write_file "$1" "$2" '' "$3" "$4"; else remove "$2" "$4" "$1"; fi
}

release_hba() {
  local file content rule
  file=$(configured hba_file)
  has_block "$file" '(own|existing) roles' || return 0
  content=$(as_owner cat "$file" | filter_blocks '(own|existing) roles' "${REMOVED_RULES-}" "${KEPT_RULES-}")
  cmp -s "$file" - <<<"$content" || request_reload
  write_file "$file" - '' "$content" "Remove the rules of ${SUBJECT:?}"
  while read -r rule; do [ -z "$rule" ] || stays "For replication: $rule ($file)"; done <<<"${KEPT_RULES-}"
}

# A rejoin drops the passfile parameter, so setup's copies of postgresql.auto.conf are searched too.
password_files() {
  {
    echo "$home/.pgpass"
    streaming_password_file
    saved PASSFILE
    as_owner cat "$config" "$data"/postgresql.auto.conf* 2>/dev/null | passfile_parameter || true
  } | grep ^/ | sort -u
}

# Prints the lines that setup wrote for the addresses in REMOVED_PEERS.
generated_passwords() {
  as_owner cat "$1" | awk -F : -v peers=" ${REMOVED_PEERS-} " '$3 == "*" && index(peers, " " $1 ":" $2 " ")'
}

release_passwords() {
  local current file kept content
  while read -r current; do
    for file in "$current" "$current".before-failover-*; do
      has_block "$file" "port $PORT" || continue
      [[ -z ${PEERS-} || $file == "$current" ]] || continue
      kept=
      [ ! "$file" -ef "$(streaming_password_file)" ] || kept=${KEPT_PASSWORDS-}
      if [ "$file" = "$current" ]; then
        content=$(as_owner cat "$file" | filter_blocks "port $PORT" "$(generated_passwords "$file")" "$kept")
      else
        content=$(as_owner cat "$file" | with_block "port $PORT" top '')
      fi
      shorten_file "$file" "$owner" "$content" "Remove the passwords of $SUBJECT"
      [[ -z $kept || -n ${TO_PATRONI-} ]] || stays "For replication: the standby's password ($file)"
    done
  done < <(password_files)
}

# Without Failover Dashboard, nothing advances its copies of slots, and they would fill the disk. A slot in a user's
# synchronized_standby_slots stays. The managed list ends with a space.
release_slots() {
  local slots slot unused
  slots=$(
    sql -v "unused=${UNUSED_SLOTS-}" -v "peers=${PEERS-}" -v "managed=${MANAGED_SLOTS-}" <<'SQL'
SELECT slot_name, (slot_name ~ '^failover_copy_' OR slot_name = ANY (string_to_array(:'unused', ' ')))
       AND coalesce(current_setting('synchronized_standby_slots', true), '') !~ ('\m' || slot_name || '\M(?!.* $)')
  FROM pg_replication_slots
 WHERE NOT active AND slot_name <> ALL (string_to_array(:'managed', ' '))
   AND CASE WHEN slot_name ~ '^failover_copy_' THEN :'peers' = '' ELSE slot_type = 'physical' END
SQL
  )
  [ -z "$slots" ] || while read -r slot unused; do
    if [ "$unused" != t ]; then
      warn "The inactive slot $slot retains WAL. If no standby needs it, run SELECT pg_drop_replication_slot('$slot')."
    elif change "Drop the unused replication slot $slot"; then
      sql -v "slot=$slot" >/dev/null <<<"SELECT pg_drop_replication_slot(:'slot')"
    fi
  done <<<"$slots"
}

# reset_setting NAME PATTERN: resets a value that has the form in which Failover Dashboard writes it.
reset_setting() {
  local file=$data/postgresql.auto.conf line="^$1 = '$2'$"
  as_owner grep -qsE "$line" "$file" || return 0
  request_reload
  change "Reset the managed $1 ($file)" || return 0
  if is_running; then sql <<<"ALTER SYSTEM RESET $1"; else as_owner sed -Ei --follow-symlinks "/$line/d" "$file"; fi
}

# After an interrupted restart, no later run of the host script would remove its unlimited WAL retention.
remove_temporary_retention() {
  local file=$data/postgresql.auto.conf line="^wal_keep_size = '1000TB'$"
  if [ -d "$state" ] || ! as_owner grep -qs "$line" "$file"; then return; fi
  request_reload
  if change "Remove the wal_keep_size of an interrupted restart ($file)"; then as_owner sed -i --follow-symlinks "/$line/d" "$file"; fi
}

release_roles() {
  PGDATABASE=${DATABASE:?} sql -v "streaming=${STREAMING_ROLES-}" -v "end=$([ -n "$dry_run" ] && echo ROLLBACK || echo COMMIT)" <<<"${ROLES_SQL:?}"
}

# Prints the owner of every other server that is set up on this host.
other_owners() {
  local file
  for file in /etc/failover-host/*.conf; do
    if [ "$file" != "$settings" ] && has_block "$file" server; then stat -Lc %U "$(saved DATA "$file")" 2>/dev/null || echo "$owner"; fi
  done
}

release_key() {
  local user keys content
  read -r user _ keys < <(authorized_keys)
  has_block "$keys" key || return 0
  content=$(read_file "$keys" "$user")
  content=$(filter_blocks key "$(grep -F 'command="/usr/local/bin/failover-host"' <<<"$content")" '' <<<"$content")
  shorten_file "$keys" "$user" "$content" 'Remove the SSH key'
  [ -n "$dry_run" ] || as_owner rmdir "$home/.ssh" 2>/dev/null || true
}

# The end of lingering acts as a logout, and would delete the shared memory of a running server.
release_linger() {
  [ -e "$(linger_marker)" ] || return 0
  if logout_removes_ipc && pgrep -u "$owner" -x 'postgres|postmaster' >/dev/null; then
    write_file "$(linger_removal)" root 644 "$(printf 'r! %s\n' "$(linger_file)" "$(linger_removal)")" "Disable lingering for $owner at the next boot"
    stays "Lingering, until the next boot; disabling it now would break the running server ($(linger_file) $(linger_removal))"
  elif change "Disable lingering for $owner"; then
    loginctl disable-linger "$owner"
  fi
  [ -n "$dry_run" ] || rm "$(linger_marker)"
}

# A replaced primary keeps its fence, like one that an instance fenced.
release_guard() {
  local file drop_ins=(/etc/systemd/system/*.service.d/"$guard_unit.conf")
  [[ -e $guard_unit_file || -e ${drop_ins[0]} ]] || return 0
  if as_owner grep -qs 'failover-dashboard: nobody, guard' "$data/postgresql.auto.conf"; then
    if [ -n "$(as_owner sed -n 2p "$state.guard" 2>/dev/null)" ]; then
      stays "The fence, because another node may have replaced this primary ($data/postgresql.auto.conf)"
    elif change "Remove the guard's fence"; then
      bash /usr/local/bin/failover-host "$PORT" unfence >/dev/null
    fi
  fi
  [[ -n $dry_run || ! -e $guard_unit_file ]] || systemctl disable -q --now --no-reload "$guard_unit"
  remove root 'Remove the guard' "${drop_ins[@]}" "$guard_unit_file"
  [ -z "$dry_run" ] || return 0
  for file in "${drop_ins[@]}"; do rmdir "${file%/*}" 2>/dev/null || true; done
  systemctl daemon-reload
}

release_host_access() {
  local others
  others=$(other_owners)
  if grep -qxF "$owner" <<<"$others"; then
    stays "The SSH key and any lingering of $owner, which another cluster on this host uses"
  else
    release_key
    release_linger
  fi
  remove root 'Remove the sudo rule' "/etc/sudoers.d/failover-host-$PORT"{,.before-failover-*}
  if [ -n "$others" ]; then
    stays 'The scripts, which another cluster on this host uses (/usr/local/bin/failover-host /usr/local/bin/failover-rejoin)'
  elif [ -e /etc/failover-rejoin.conf ]; then
    remove root 'Remove the host script' /usr/local/bin/failover-host{,.before-failover-*}
    list_files 'The rejoin script, because /etc/failover-rejoin.conf exists' /usr/local/bin/failover-rejoin*
  else
    remove root 'Remove the scripts' /usr/local/bin/failover-{host,rejoin}{,.before-failover-*}
  fi
}

release_rejoin_state() {
  if [ -d "$state" ]; then
    list_files "An unfinished rejoin, with the node's own configuration and keys" "$state" "$state".*
  else
    remove "$owner" 'Remove the state of the rejoin script' "$state".*
  fi
}

release_script_settings() {
  local content
  remove root 'Remove earlier settings of the scripts' "$settings".before-failover-*
  remove root 'Remove the record of Patroni' "$patroni_record"{,.hba}
  if [ -e "$settings" ]; then
    content=$(with_block server top '' <"$settings")
    shorten_file "$settings" root "$content" 'Remove the settings of the scripts'
    [ -z "$content" ] || stays "Your own settings of the scripts ($settings)"
  fi
  [ -n "$dry_run" ] || rmdir "${settings%/*}" 2>/dev/null || true
}

# list_files DESCRIPTION FILE...
list_files() {
  local file
  for file in "${@:2}"; do [[ ! -e $file || -n ${removed[$file]-} ]] || stays "$1 ($file)"; done
}

list_remains() {
  local file hba names auto=$data/postgresql.auto.conf directory
  hba=$(configured hba_file) directory=$(saved SAVE_DIRECTORY)
  names=$(as_owner grep -soE '^(wal_log_hints|tcp_keepalives_idle|tcp_keepalives_interval|primary_conninfo|primary_slot_name|hot_standby_feedback|sync_replication_slots|synchronous_commit|default_transaction_read_only)' "$auto" | sort -u | xargs) || true
  [ -z "${TO_PATRONI-}" ] || names=$(xargs -n 1 <<<"$names" | sed '/^primary_/d' | xargs)
  [ -z "$names" ] || stays "The settings ${names// /, } ($auto)"
  ! has_block "$hba" 'rules of the primary' || stays "The rules that were copied from the primary ($hba)"
  ! has_block "$config" settings || stays "The settings that were copied from the primary ($config)"
  while read -r file; do
    [ -z "$file" ] || list_files 'A copy from before an edit' "$(readlink -m "$file")".before-failover-*
  done < <(printf '%s\n' "$hba" "$config" "$auto" && password_files && authorized_keys | cut -d ' ' -f 3-)
  [ -n "${TO_PATRONI-}" ] || [ ! -e "/etc/systemd/system/$own_unit.service" ] ||
    list_files 'PostgreSQL starts at boot, and Patroni does not' "/etc/systemd/system/$own_unit.service" /etc/systemd/system/*.service.d/zz-failover-dashboard.conf
  list_files 'WAL and logs that a rejoin saved' "${directory:-$home/rejoin-saved}" "$home"/not-archived-* "$data/start.log"
  for directory in "$data" "$data"/pg_wal "$data"/pg_tblspc/*; do
    [ ! -d "$directory" ] || list_files 'The data from before a rebuild' "$(readlink -m "$directory")"{.old,/.rejoin-old}*
  done
}

forget_peer() {
  has_block "$settings" server || return 0
  write_file "$settings" root '' "$(LINE="PEERS='$PEERS'" awk '/^PEERS=/ && !seen++ { $0 = ENVIRON["LINE"] } 1' "$settings")" \
    "Remove $SUBJECT from the peers"
  [[ -n $dry_run || ! -e $guard_unit_file ]] || systemctl try-restart "$guard_unit"
}

main() {
  read_arguments "$@"
  [ ! -e "$state.lock" ] || as_owner flock -w 15 "$state.lock" true || die 'A rejoin or restart is running. Wait until it has ended.'
  if is_running; then
    [ -n "${TO_PATRONI-}" ] || release_slots # Patroni keeps or drops the copies itself
  elif [[ -z ${PEERS-} && -n $data ]]; then
    list_files 'A replication slot of the stopped server' "$data"/pg_replslot/*
  fi
  release_passwords
  release_hba
  if [ -n "${PEERS-}" ]; then
    reload_if_requested
    forget_peer
    return
  fi
  release_guard
  remove_temporary_retention
  reset_setting wal_keep_size '[0-9]+B'
  reset_setting max_slot_wal_keep_size '[0-9]+B'
  reset_setting synchronized_standby_slots '[a-z0-9_, ]* '
  reset_setting synchronous_standby_names 'ANY [12] \(("[^"]+", )*"failover-dashboard: managed"\)'
  reload_if_requested
  release_host_access
  release_rejoin_state
  [ -z "${ROLES_SQL-}" ] || release_roles
  list_remains
  release_script_settings # last, because a later run finds a stopped server through them
}
