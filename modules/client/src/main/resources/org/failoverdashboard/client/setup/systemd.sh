# shellcheck shell=bash disable=SC2154 # server.sh sets the lower-case variables
# Finds the server's systemd unit, and what systemd-logind does to its user.

unit_property() { systemctl show -p "$2" "$1.service" 2>/dev/null | sed -n "s/^$2=//p" || true; }
is_loaded() { [ -n "$1" ] && [ "$(unit_property "$1" LoadState)" = loaded ]; }
starts_postgres() { [[ $(unit_property "$1" ExecStart) =~ path=[^\ ]*/(postgres|postmaster|pg_ctl|pg_ctlcluster)\  ]]; }

names_data_directory() {
  local directory
  while read -r directory; do
    [ ! "$directory" -ef "$data" ] && [ ! "$directory" -ef "${config%/*}" ] || return 0
  done < <({ unit_property "$1" Environment && unit_property "$1" ExecStart; } | sed -nE 's/.*(PGDATA=|--pgdata[= ]| -D ?)([^" ]*).*/\2/p')
  return 1
}

# The owner can write any number to postmaster.pid, so the process is verified.
postmaster_pid() {
  local pid
  pid=$(as_owner head -n 1 "$data/postmaster.pid" 2>/dev/null) || return
  [[ $pid =~ ^[0-9]+$ && /proc/$pid/cwd -ef $data && $(stat -c %U "/proc/$pid") == "$owner" ]] && echo "$pid"
}

service_of() { sed -nE '/\/user\.slice\//d; s/^[0-9]+:(name=systemd)?:.*\/([^/]+)\.service$/\2/p' "/proc/$1/cgroup" | sed -n 1p; }

# Prints the service that runs the postmaster. A server that was started from SSH or cron is in their control group, so
# membership alone proves nothing.
running_unit() {
  local pid name main
  pid=$(postmaster_pid) || return 0
  name=$(service_of "$pid")
  [ -n "$name" ] || return 0
  main=$(unit_property "$name" MainPID)
  if [ "$main" = "$pid" ] || starts_postgres "$name" || is_wrapper "$name" "$main" "$pid"; then echo "$name"; fi
}

# is_wrapper UNIT MAIN_PID POSTMASTER_PID: checks for a shell script of the owner that waits for the postmaster.
is_wrapper() {
  [[ $(unit_property "$1" User) == "$owner" && $(readlink "/proc/$2/exe") == *sh ]] && grep -qx "PPid:.$2" "/proc/$3/status"
}

# Prints the unit of a server that is stopped, or was started by hand.
defined_unit() {
  local name
  name=$(saved UNIT)
  if is_loaded "$name"; then echo "$name"; return; fi
  while read -r name; do
    name=$(basename "$name" .service)
    if starts_postgres "$name" && names_data_directory "$name"; then echo "$name"; return; fi
  done < <(grep -lsE 'postgres|postmaster|pg_ctl' /etc/systemd/system/{,multi-user.target.wants/}*.service)
  if [ -n "$cluster" ]; then
    ! is_loaded "postgresql@${cluster/\//-}" || echo "postgresql@${cluster/\//-}"
    return
  fi
  for name in postgresql "postgresql-$(major_version)"; do
    if names_data_directory "$name"; then echo "$name"; return; fi
  done
}

# Checks whether a logout deletes the owner's shared memory (PostgreSQL manual, "systemd RemoveIPC").
logout_removes_ipc() {
  local last_system_id
  last_system_id=$(awk '$1 == "SYS_UID_MAX" && $2 < 999 { print $2; exit }' /etc/login.defs 2>/dev/null) || true
  [ -d /run/systemd/system ] && [ "$(id -u "$owner")" -gt "${last_system_id:-999}" ] || return
  case $(busctl get-property org.freedesktop.login1 /org/freedesktop/login1 org.freedesktop.login1.Manager RemoveIPC 2>/dev/null) in
    'b true') ;;
    'b false') return 1 ;;
    *) systemctl -q is-active systemd-logind ;;
  esac
}

guard_unit=failover-guard-$PORT
# shellcheck disable=SC2034 # for configure.sh and release.sh
guard_unit_file=/etc/systemd/system/$guard_unit.service
guard_drop_in() { echo "/etc/systemd/system/$unit.service.d/$guard_unit.conf"; }

linger_file() { echo "/var/lib/systemd/linger/$owner"; }
linger_marker() { echo "/etc/failover-host/$owner.linger"; } # exists if setup enabled lingering
linger_removal() { echo "/etc/tmpfiles.d/failover-linger-$owner.conf"; }
