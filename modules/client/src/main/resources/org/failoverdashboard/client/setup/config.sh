# shellcheck shell=bash
# Tests and applies the changes of `failover config` on one host. NAMES lists the settings, SETTINGS has the lines for
# those that get a value, and HBA is the new pg_hba.conf in Base64.
# shellcheck source=modules/client/src/main/resources/org/failoverdashboard/client/setup/server.sh
. server.sh
# shellcheck source=modules/client/src/main/resources/org/failoverdashboard/client/setup/edit.sh
. edit.sh
# shellcheck source=modules/client/src/main/resources/org/failoverdashboard/client/setup/parameters.sh
. parameters.sh

auto=$data/postgresql.auto.conf
trial=''

new_auto_file() {
  read_file "$auto" "$owner" | awk -v names=" ${NAMES-} " -F '[ \t=]+' '!index(names, " " tolower($1 == "" ? $2 : $1) " ")'
  [ -z "${SETTINGS-}" ] || echo "$SETTINGS"
}

# The running server must not see a change before every node has accepted it, because a failover reloads its files.
create_trial() {
  trial=$(as_owner mktemp -d -p /tmp)
  trap 'as_owner rm -rf "$trial"' EXIT
}

trial_value() { as_owner "$bin/postgres" -D "$trial" -C "$1"; }
first_error() { sed -E 's/.*(LOG|WARNING|ERROR|FATAL|HINT|DETAIL): +//; s/^postgres: //; s/ in file .*//; /contains errors$/d' | head -n 2 | paste -sd ' '; }

# From version 15 on, computing this value runs the checks of a start and loads the libraries.
test_start() { [ "$(major_version)" -lt 15 ] || trial_value shared_memory_size; }

test_settings() {
  local name output starts=yes
  local -A parameters=()
  create_trial
  as_owner mkdir "$trial/global"
  as_owner cp "$data/global/pg_control" "$trial/global"
  as_owner find "$data/" -maxdepth 1 ! -type d ! -name 'postmaster.*' ! -name postgresql.conf ! -name postgresql.auto.conf -exec ln -s -t "$trial" {} +
  printf "include '%s'\ndata_directory = '%s'\n" "${config//\'/\'\'}" "$trial" | as_owner tee "$trial/postgresql.conf" >/dev/null
  read_file "$auto" "$owner" | as_owner tee "$trial/postgresql.auto.conf" >/dev/null
  test_start >/dev/null 2>&1 || starts='' # it may need files that the trial lacks
  new_auto_file | as_owner tee "$trial/postgresql.auto.conf" >/dev/null
  output=$(trial_value port 2>&1) || { first_error <<<"$output" | facts invalid; return; }
  for name in $NAMES dynamic_library_path; do
    parameters[$name]=$(trial_value "$name" 2>/dev/null) || true
    printf 'new_value\t%s\t%s\n' "$name" "${parameters[$name]}"
  done
  missing_libraries | sed 's/^./this host lacks the library &/' | facts invalid
  [ -z "$starts" ] || output=$(test_start 2>&1) || first_error <<<"$output" | facts invalid
  echo $(($(trial_value shared_buffers) * 8 * 100 / $(memory_kilobytes))) | facts shared_buffers_percent
  if [ "$(trial_value huge_pages)" = on ]; then
    output=$(trial_value shared_memory_size_in_huge_pages 2>/dev/null) || output=1
    (($(awk '$1 == "HugePages_Total:" { print $2 }' /proc/meminfo) >= output)) || facts invalid <<<"huge_pages is on, but this host has fewer than $output"
  fi
}

inspect_running_server() {
  sql -v "names=${NAMES-}" <<'SQL' || cannot_query
SELECT 'in_recovery', pg_is_in_recovery();
SELECT 'file_error', format('%s, line %s: %s', sourcefile, sourceline, error) FROM pg_file_settings f
 WHERE error IS NOT NULL AND NOT EXISTS (SELECT FROM pg_settings s WHERE context = 'postmaster' AND (lower(s.name) = lower(f.name) OR error ~ 'restarting'));
SELECT 'hba_error', format('line %s: %s', line_number, error) FROM pg_hba_file_rules WHERE error IS NOT NULL;
SELECT 'setting_' || n, json_build_object('context', context, 'fixed', source = 'command line', 'pending', pending_restart,
         'running', s.setting, 'standard', CASE WHEN source = 'default' THEN current_setting(n) END,
         'auto', (SELECT setting FROM pg_file_settings WHERE lower(name) = n AND sourcefile ~ '/postgresql[.]auto[.]conf$' ORDER BY seqno DESC LIMIT 1),
         'file', (SELECT setting FROM pg_file_settings WHERE lower(name) = n AND sourcefile !~ '/postgresql[.]auto[.]conf$' ORDER BY seqno DESC LIMIT 1))
  FROM unnest(string_to_array(:'names', ' ')) n LEFT JOIN pg_settings s ON lower(s.name) = n;
SELECT 'usage', json_build_object(
  'max_connections', (SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend') + current_setting('superuser_reserved_connections')::int,
  'max_wal_senders', (SELECT count(*) FROM pg_stat_replication), 'max_replication_slots', (SELECT count(*) FROM pg_replication_slots),
  'max_prepared_transactions', (SELECT count(*) FROM pg_prepared_xacts), 'tls', (SELECT count(*) FROM pg_stat_ssl WHERE ssl),
  'logical_slots', (SELECT count(*) FROM pg_replication_slots WHERE slot_type = 'logical'));
SELECT DISTINCT 'session', json_build_object('user', usename, 'database', coalesce(datname, ''), 'address', coalesce(host(client_addr), ''),
         'transport', CASE WHEN client_addr IS NULL THEN 'LOCAL' WHEN ssl THEN 'TLS' WHEN encrypted THEN 'GSSAPI' ELSE 'PLAIN' END)::text
  FROM pg_stat_activity LEFT JOIN pg_stat_ssl USING (pid) LEFT JOIN pg_stat_gssapi USING (pid)
 WHERE backend_type IN ('client backend', 'walsender') AND usename IS NOT NULL;
SQL
}

inspect() {
  host_keys | facts host_key
  is_running || die 'PostgreSQL is not running. Start it.'
  inspect_running_server
  as_owner base64 -w 0 "$(configured hba_file)" | facts hba
  [ ! -e "$reload_marker" ] || facts reload_pending <<<t
  [ -z "${NAMES-}" ] || test_settings
}

# Only a server can parse the file, so an empty one reads the new version. The running server knows the groups.
test_hba() {
  local file output
  file=$(readlink -m "$(configured hba_file)")
  create_trial
  as_owner "$bin/initdb" -D "$trial/data" -N -A trust -E SQL_ASCII --no-locale >/dev/null
  as_owner mkdir "$trial/hba"
  as_owner find "${file%/*}/" -mindepth 1 -maxdepth 1 ! -name pg_hba.conf -exec ln -s -t "$trial/hba" {} +
  base64 -d <<<"${HBA:?}" | as_owner tee "$trial/hba/pg_hba.conf" >/dev/null
  output=$(as_owner "$bin/postgres" --single -D "$trial/data" -c exit_on_error=on -c "hba_file=$trial/hba/pg_hba.conf" -c "ssl=$(configured ssl)" postgres 2>&1 \
    <<<"COPY (SELECT encode(textsend(coalesce(json_agg(r), '[]')::text), 'hex') FROM pg_hba_file_rules r) TO '$trial/rules'") ||
    die "Cannot test pg_hba.conf: $(first_error <<<"$output")"
  sql <<SQL
\set rules $(as_owner cat "$trial/rules" | tr -cd 0-9a-f)
\set new 'SELECT * FROM json_populate_recordset(NULL::pg_catalog.pg_hba_file_rules, convert_from(decode(''' :rules ''', ''hex''), getdatabaseencoding())::json)'
SELECT 'invalid', coalesce(error, 'PostgreSQL cannot parse it') FROM (:new) r WHERE error IS NOT NULL OR auth_method IS NULL;
SELECT 'old_entry', row_to_json(e) FROM (${ENTRIES_SQL:?}) e (type, databases, users, address, netmask, method);
WITH pg_hba_file_rules AS (:new) SELECT 'new_entry', row_to_json(e) FROM ($ENTRIES_SQL) e (type, databases, users, address, netmask, method);
SQL
}

await_reload() { # SINCE
  local reply deadline=$((SECONDS + 10))
  until reply=$(sql 2>&1 <<<"SELECT extract(epoch FROM pg_conf_load_time()) > $1") && [ "$reply" = t ]; do
    [[ $reply != *FATAL:* || $reply == *'the database system is'* || $reply == *'too many clients'* ]] ||
      die "The server rejects new sessions: $(first_error <<<"$reply")"
    ((SECONDS < deadline)) || die 'The server did not reload its configuration. Check its log.'
    sleep 0.1
  done
}

apply() {
  local file started errors
  request_reload
  if [ -n "${HBA-}" ]; then
    file=$(configured hba_file)
    [[ $(as_owner base64 -w 0 "$file") =~ ^("$HBA"|"${FORMER_HBA-}")$ ]] || die "$file was edited in the meantime."
    base64 -d <<<"$HBA" | cmp -s "$file" - || write_file "$file" - '' "$(base64 -d <<<"$HBA")" 'Change the rules'
  fi
  if [ -n "${NAMES-}" ]; then
    as_owner touch "$(rejoin_state).lock"
    exec 9<"$(rejoin_state).lock"
    flock -w 60 9 || die 'A rejoin or rebuild is editing the files of this server.'
    # A direct edit could overwrite a fence that an instance writes at the same moment.
    if is_running && sql -c SELECT >/dev/null 2>&1; then sql <<<"${STATEMENTS:?}"; else write_file "$auto" "$owner" '' "$(new_auto_file)" 'Change the settings'; fi
  fi
  exec 9<&-
  started=$(date +%s.%N)
  reload_if_requested
  is_running || return 0
  await_reload "$started"
  errors=$(inspect_running_server | sed -nE 's/^(file|hba)_error\t//p')
  [ -z "$errors" ] || die "The server did not apply the change: $errors"
}

main() {
  case $1 in
    inspect | test_hba | apply) "$1" ;;
    running) ! is_running || facts running <<<t ;;
    start) is_running || /usr/local/bin/failover-host "$PORT" restart ;;
  esac
}
