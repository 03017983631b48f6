# shellcheck shell=bash
# Prepares one host for Failover Dashboard, and prints each change. With --dry-run, it changes nothing. It is safe to
# repeat, and restarts no server. The upper-case variables are set above it.
# shellcheck source=modules/client/src/main/resources/org/failoverdashboard/client/setup/server.sh
. server.sh

dry_run=
backup_suffix=.before-failover-$(date -u +%Y%m%dT%H%M%S)
reload_marker=/etc/failover-host/$PORT.reload # lets the next run finish an interrupted one

# Prints a change, and succeeds if it is to be made.
change() {
  echo "change: $*"
  [ -z "$dry_run" ]
}

# write_file FILE USER MODE CONTENT DESCRIPTION: replaces a file atomically and keeps a copy. An empty MODE is kept.
# It writes as USER, so that a link in that user's directory gains nothing.
write_file() {
  local file
  file=$(readlink -m "$1")
  if cmp -s "$file" - <<<"$4" && [[ -z $3 || $(stat -c '%U %a' "$file") == "$2 $3" ]]; then return; fi
  change "$5 ($1)" || return 0
  # shellcheck disable=SC2016 # expanded by the inner shell
  runuser -u "$2" -- bash -ec '
    umask 077
    mkdir -p "${1%/*}"
    if [ -e "$1" ]; then [ -e "$1$3" ] || cp -p "$1" "$1$3"; cp -pf "$1" "$1.failover-new"; chmod u+w "$1.failover-new"; fi
    cat >"$1.failover-new"
    chmod "${2:---reference=$1}" "$1.failover-new"
    sync "$1.failover-new"
    mv -f "$1.failover-new" "$1"' - "$file" "$3" "$backup_suffix" <<<"$4"
  ! command -v restorecon >/dev/null || restorecon "${file%/*}" "$file" || true
}

# with_block NAME top|end LINES: copies standard input, and replaces or adds the marked block.
with_block() {
  LINES_OF_BLOCK=$3 awk -v first="# BEGIN failover setup: $1" -v last="# END failover setup: $1" -v place="$2" '
    BEGIN { if (ENVIRON["LINES_OF_BLOCK"] != "") block = first "\n" ENVIRON["LINES_OF_BLOCK"] "\n" last "\n" }
    { line = $0; sub(/\r$/, "", line) }
    line == first { inside = 1; if (!found++) text = text block }
    !inside { text = text $0 "\n" }
    line == last { inside = 0 }
    END {
      if (inside) { print "The line \"" last "\" was removed. Put it back." >"/dev/stderr"; exit 1 }
      printf "%s", found ? text : place == "top" ? block text : text block
    }'
}

# edit_file FILE USER MODE NAME top|end LINES DESCRIPTION
edit_file() {
  local content
  content=$({ [ ! -e "$1" ] || runuser -u "$2" -- cat "$1"; } | with_block "$4" "$5" "$6") || die "Cannot edit $1 as $2."
  write_file "$1" "$2" "$3" "$content" "$7"
}

request_reload() {
  needs_reload=yes
  [ -n "$dry_run" ] || touch "$reload_marker"
}

# Setup's own roles come first, so that no reject line hides them. Existing roles come last, so that their rules stay.
configure_hba() {
  local file content
  file=$(configured hba_file)
  [ -e "$file" ] || return 0 # an empty data directory gets the primary's file
  content=$(as_owner cat "$file")
  [ -z "${NEW_STANDBY-}" ] || content=$(with_block 'rules of the primary' end "${PRIMARY_RULES-}" <<<"$content")
  content=$(with_block 'own roles' top "${OWN_RULES-}" <<<"$content" | with_block 'existing roles' end "${OTHER_RULES-}")
  cmp -s "$file" - <<<"$content" || request_reload
  write_file "$file" "$(stat -c %U "$file")" '' "$content" 'Admit Failover Dashboard and the other nodes'
}

configure_passwords() {
  local file files=("$home/.pgpass")
  [[ ${PASSFILE-} != /* || $PASSFILE == "$home/.pgpass" ]] || files+=("$PASSFILE")
  for file in "${files[@]}"; do
    edit_file "$file" "$owner" 600 "port $PORT" top "${PASSWORD_LINES:?}" 'Store the passwords for all nodes'
  done
}

# The transaction is committed only if it changed a role or a privilege.
configure_roles() {
  local changed state="SELECT md5(concat(
    (SELECT string_agg(a::text, '' ORDER BY oid) FROM pg_authid a), (SELECT count(*) FROM pg_auth_members),
    (SELECT string_agg(proacl::text, '' ORDER BY oid) FROM pg_proc), (SELECT string_agg(datacl::text, '' ORDER BY oid) FROM pg_database),
    (SELECT string_agg(relacl::text, '' ORDER BY oid) FROM pg_class)"
  [ "$(major_version)" -lt 15 ] || state+=", (SELECT string_agg(paracl::text, '' ORDER BY oid) FROM pg_parameter_acl)"
  changed=$(
    sql -d "${DATABASE:?}" <<SQL
BEGIN ISOLATION LEVEL REPEATABLE READ;
$state)) AS before \gset
${ROLES_SQL:?}
$state)) <> :'before' AS changed \gset
\echo :changed
SELECT 'COMMIT' WHERE :'changed' AND '$dry_run' = '' \gexec
SQL
  )
  [ "$changed" = f ] || change "${ROLES_DESCRIPTION:?}" || true
}

configure_server() {
  if [ "$(configured wal_log_hints) $(sql <<<'SHOW data_checksums')" = 'off off' ]; then
    alter_system wal_log_hints on 'Set wal_log_hints = on, for pg_rewind'
  fi
  if [ -n "${CONNINFO-}" ] && [ "$(configured primary_conninfo)" = "${FORMER_CONNINFO-}" ]; then
    alter_system primary_conninfo "$CONNINFO" 'Use the node name as application_name; replication reconnects'
  fi
}

alter_system() {
  local file=$data/postgresql.auto.conf
  request_reload
  change "$3 ($file)" || return 0
  [ -e "$file$backup_suffix" ] || [ ! -e "$file" ] || as_owner cp -p "$file" "$file$backup_suffix"
  sql <<<"SET standard_conforming_strings = on; ALTER SYSTEM SET $1 = '${2//\'/\'\'}'"
}

# A printed script may run again later, when the server has become a real node.
prepare_new_standby() {
  local lines=${PRIMARY_SETTINGS-}$'\nwal_log_hints = on'
  [[ $(configured listen_addresses) != localhost && $(configured listen_addresses) != '*' ]] || lines+=$'\nlisten_addresses = \'*\''
  [ ! -e "$config" ] || edit_file "$config" "$(stat -c %U "$config")" '' settings end "$lines" "Use the primary's limits, and accept connections"
  is_running && [ "$(sql <<<'SELECT system_identifier FROM pg_control_system()')" = "$NEW_STANDBY" ] || return 0
  change 'Stop the empty server' || return 0
  [ -z "$unit" ] || systemctl stop "$unit"
  ! is_running || as_owner "$bin/pg_ctl" -D "$data" -m fast -s -w stop
}

host_script_settings() {
  local shared=/etc/failover-rejoin.conf other_cluster other_data
  other_cluster=$(saved CLUSTER $shared) other_data=$(saved DATA $shared)
  if [[ ${other_cluster:-$cluster} == "$cluster" && ${other_data:-$data} -ef $data ]]; then echo "[ ! -e $shared ] || . $shared"; fi
  printf 'CLUSTER=%q\nDATA=%q\nBIN=%q\n%s' "$cluster" "$data" "$bin" "${SCRIPT_SETTINGS:?}"
}

configure_host_access() {
  local keys systemctl rule
  write_file /usr/local/bin/failover-rejoin root 755 "${REJOIN_SCRIPT:?}" 'Install the rejoin script'
  write_file /usr/local/bin/failover-host root 755 "${HOST_SCRIPT:?}" 'Install the host script'
  edit_file "$settings" root 644 server top "$(host_script_settings)" 'Write the settings of both scripts'
  if [ -n "$unit" ]; then
    systemctl=$(command -v systemctl)
    rule="$owner ALL=(root) NOPASSWD: $systemctl start $unit, $systemctl stop $unit"
    visudo -cqf - <<<"$rule" || die "Cannot validate the sudo rule for $unit. Install sudo."
    write_file "/etc/sudoers.d/failover-host-$PORT" root 440 "$rule" "Let $owner start and stop $unit"
  fi
  read -r keys _ <<<"$(sshd_setting authorizedkeysfile) .ssh/authorized_keys"
  [ "$keys" != none ] || die 'sshd has AuthorizedKeysFile none. Allow a key file for the PostgreSQL user.'
  keys=${keys//%h/$home} keys=${keys//%u/$owner}
  [[ $keys == /* ]] || keys=$home/$keys
  local ownership=("$owner" 600)
  [[ $keys == "$home"/* ]] || ownership=(root 644)
  edit_file "$keys" "${ownership[@]}" key top "restrict,command=\"/usr/local/bin/failover-host\" ${PUBLIC_KEY:?}" \
    'Add an SSH key that can run only the host script'
}

main() {
  local needs_reload=
  case "$*" in '') ;; --dry-run) dry_run=yes ;; *) die "Usage: $0 [--dry-run]" ;; esac
  [ -n "$dry_run" ] || [ -d "${settings%/*}" ] || install -d -m 755 "${settings%/*}"
  [ -z "${NEW_STANDBY-}" ] || prepare_new_standby
  configure_passwords # before the roles, so that no generated password is ever lost
  configure_hba
  configure_host_access
  if [ -z "${NEW_STANDBY-}" ] && is_running; then
    [ -z "${ROLES_SQL-}" ] || [ -e "$data/standby.signal" ] || configure_roles
    configure_server
    if [[ -n $needs_reload || -e $reload_marker ]] && change 'Reload PostgreSQL'; then as_owner "$bin/pg_ctl" -D "$data" -s reload; fi
  fi
  [ -n "$dry_run" ] || rm -f "$reload_marker"
}
