# shellcheck shell=bash
# Prints what `failover release` needs to know about a host, as tab-separated lines. Changes nothing.
# shellcheck source=modules/client/src/main/resources/org/failoverdashboard/client/setup/server.sh
. server.sh

inspect_running_server() {
  sql <<'SQL' || cannot_query
SELECT 'in_recovery', pg_is_in_recovery();
SELECT 'streaming', true FROM pg_stat_wal_receiver WHERE status = 'streaming';
SELECT 'replication_user', usename FROM pg_stat_replication WHERE usename !~ '[[:cntrl:]]' AND state <> 'startup'
   AND application_name !~ '^failover-dashboard: gate ';
SELECT 'monitored', true FROM pg_stat_activity WHERE application_name = 'failover-dashboard' AND usename IS NOT NULL;
SELECT 'manager', application_name FROM pg_stat_activity
 WHERE application_name ~ '^Patroni' AND usesysid IN (SELECT oid FROM pg_roles WHERE rolsuper);
SELECT 'active_slot', slot_name FROM pg_replication_slots WHERE active AND NOT temporary;
SELECT 'hba_error', format('line %s: %s', line_number, error) FROM pg_hba_file_rules WHERE error IS NOT NULL;
SQL
}

main() {
  local name file
  facts owner <<<"$owner"
  takeover_phase | facts patroni_phase
  host_keys | facts host_key
  for name in synchronous_standby_names primary_slot_name sync_replication_slots; do configured "$name" | facts "$name"; done
  [ ! -e "$data/standby.signal" ] || configured primary_conninfo | facts primary_conninfo
  saved REPLICATION | facts rejoin_conninfo
  saved PEERS | tr ' ' '\n' | facts peer
  saved REWIND | facts rewind_conninfo
  { as_owner cat "$(streaming_password_file)" 2>/dev/null || true; } | facts password_line
  file=$(configured hba_file)
  [ ! -e "$file" ] || as_owner sed ':a; /\\$/{N; s/\\\n//; ba}' "$file" | facts hba_line
  ! is_running || inspect_running_server
}
