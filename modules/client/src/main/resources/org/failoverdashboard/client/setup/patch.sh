# shellcheck shell=bash
# Runs the COMMAND of `failover restart --run`, and reboots the host. The command outlives the SSH connection, because
# stopping it could leave packages half installed.
# shellcheck source=modules/client/src/main/resources/org/failoverdashboard/client/setup/server.sh
. server.sh

log=/var/log/failover-run.log status=/run/failover-run.status lock=/run/failover-run.lock

inspect() {
  host_keys | facts host_key
  facts boot_id </proc/sys/kernel/random/boot_id
  { hostname -I 2>/dev/null || true; } | tr ' ' '\n' | facts address
  echo "PostgreSQL $(as_owner "$bin/postgres" -V | cut -d ' ' -f 3), kernel $(uname -r)" | facts versions
  ! pgrep -f 'ws-server[.]jar' >/dev/null || facts instance <<<t # Open Liberty
  [ ! -d /run/systemd/system ] || { systemctl is-system-running || true; } | facts systemd
}

# A failover may have promoted the server since the job chose it.
require_standby() { [ -e "$data/standby.signal" ] || die 'Its server is no longer a standby.'; }

start() {
  require_standby
  umask 077
  exec 9>"$lock"
  flock -n 9 || { facts busy <<<t; return; }
  rm -f "$status"
  # shellcheck disable=SC2016 # expanded by the inner shell
  COMMAND=${COMMAND:?} setsid env -u LC_ALL -u PGDATABASE DEBIAN_FRONTEND=noninteractive bash -c \
    'trap "" HUP; (umask 022; exec bash -c "$COMMAND" 9>&-); echo $? >"$1"' - "$status" >"$log" 2>&1 &
}

# Prints the complete lines after the first LINES_READ, and the exit code once the command has ended.
poll() {
  local lines
  if flock -w 2 "$lock" true; then
    { cat "$status" 2>/dev/null || echo unknown; } | facts exit_code
    lines=$(grep -ac '' "$log" || true)
  else
    lines=$(wc -l <"$log")
  fi
  facts lines <<<"$lines"
  awk -v first="${LINES_READ:?}" -v last="$lines" 'NR > first && NR > last - 200 && NR <= last { sub(/\r$/, ""); sub(/.*\r/, ""); print substr($0, 1, 500) }' "$log" |
    facts output
}

main() {
  case $1 in
    inspect | start | poll) "$1" ;;
    reboot) require_standby && systemctl --no-block reboot ;;
  esac
}
