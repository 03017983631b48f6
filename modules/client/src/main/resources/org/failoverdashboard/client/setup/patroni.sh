# shellcheck shell=bash disable=SC2154 # server.sh sets the lower-case variables
# Finds the Patroni that runs the server. A takeover records how it was started, so that its store can still be read
# while it is stopped.

patroni_unit='' patroni_directory='' patroni_enabled='' patroni_phase=''
patroni_command=() # the interpreter, the program and its configuration
patroni_environment=()

# The environment may hold passwords and belongs to the owner, so it stays out of the process list and of root's shell.
# shellcheck disable=SC2016 # expanded by the inner shell
patroni_store() {
  printf '%s\0' "${patroni_environment[@]}" | as_owner bash -c '
    while IFS= read -r -d "" entry; do export -- "$entry" 2>/dev/null; done
    cd "$1" && exec timeout 20 "${@:2}"' - "$patroni_directory" "${patroni_command[0]}" -c "${PATRONI_STORE:?}" "$1" "${patroni_command[@]:1}"
}

read_patroni_process() {
  mapfile -t -d '' patroni_command <"/proc/$1/cmdline" && mapfile -t -d '' patroni_environment <"/proc/$1/environ" || return
  while [[ ${patroni_command[1]-} == -* ]]; do patroni_command=("${patroni_command[0]}" "${patroni_command[@]:2}"); done
  patroni_directory=$(readlink "/proc/$1/cwd")
  [[ ${patroni_command[0]##*/} == python* && ${patroni_command[1]-} =~ (^|/)patroni(\.py)?$ ]] &&
    [ "$(patroni_store data-directory 2>/dev/null)" -ef "$data" ]
}

# The owner can start any process in the control group of sshd or cron, so the unit must be one of the owner's.
find_patroni() {
  local pid
  if [ -e "$patroni_record" ]; then
    # shellcheck source=/dev/null
    . "$patroni_record"
    return
  fi
  for pid in $(pgrep -u "$owner" -f patroni); do
    read_patroni_process "$pid" || continue
    patroni_unit=$(service_of "$pid")
    [[ -n $patroni_unit && $(unit_property "$patroni_unit" User) == "$owner" ]] || patroni_unit=
    [ -z "$patroni_unit" ] || patroni_enabled=$(systemctl is-enabled "$patroni_unit" 2>/dev/null) || true
    return 0
  done
  return 1
}

record_patroni() {
  patroni_phase=$1
  [ -d "${patroni_record%/*}" ] || install -d -m 755 "${patroni_record%/*}"
  write_file "$patroni_record" root 600 "$(
    echo "patroni_phase=$patroni_phase"
    declare -p patroni_{unit,directory,enabled,command,environment} | sed -E 's/^declare -[-a] (patroni_[a-z]+=)/\1/'
  )" 'Record how Patroni is started'
}

is_patroni_running() { [ -z "$patroni_unit" ] || [[ ! $(unit_property "$patroni_unit" ActiveState) =~ ^(inactive|failed)$ ]]; }
has_patroni_session() { [ "$(sql <<<"SELECT count(*) > 0 FROM pg_stat_activity WHERE application_name ~ '^Patroni' AND usesysid IN (SELECT oid FROM pg_roles WHERE rolsuper)")" = t ]; }

# Each health check makes Patroni query the server's start time (its api.py, get_postgresql_status).
watch_health_checks() {
  sql <<SQL
DO \$\$
DECLARE
  started timestamptz := clock_timestamp();
BEGIN
  WHILE clock_timestamp() < started + interval '${QUIET_SECONDS:?} s' LOOP
    PERFORM pg_sleep(0.05), pg_stat_clear_snapshot();
    IF EXISTS (SELECT FROM pg_stat_activity WHERE application_name ~ '^Patroni' AND query ~ 'pg_postmaster_start_time' AND query_start > started) THEN
      PERFORM set_config('failover.polled', 't', false);
      EXIT;
    END IF;
  END LOOP;
END \$\$;
SELECT 'polled', current_setting('failover.polled', true) IS NOT NULL;
SQL
}
