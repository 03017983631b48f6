# Keeps the server in its systemd unit, and protects it from logind.

systemd_unit='' systemctl=''

unit_property() { systemctl show -p "$2" "$1" 2>/dev/null | sed -n "s/^$2=//p" || true; }

# A server that was started by hand is in the control group of sshd, cron or a session, whose main process it is not.
running_unit() {
  local pid unit
  is_running && pid=$(postmaster_pid) || return
  unit=$(sed -nE '/^(0:|[0-9]+:name=systemd):/s|.*/([^/]+)\.service$|\1|p' "/proc/$pid/cgroup" | head -n 1)
  [ -n "$unit" ] && [ "$(unit_property "$unit" MainPID)" = "$pid" ] && echo "$unit"
}

remembered_unit() {
  local unit
  unit=$(cat "$state.unit" 2>/dev/null) && [ "$(unit_property "$unit" User)" = "$owner" ] && echo "$unit"
}

# Prints a loaded unit that runs PostgreSQL on this data directory.
matching_unit() {
  local unit path
  while read -r unit path; do
    if [[ $path -ef $DATA || $path -ef $config ]]; then echo "${unit%.service}"; return; fi
  done < <(systemctl show --all -p Id -p ExecStart -p Environment '*.service' 2>/dev/null | awk -v RS= -F '[ \n="]+' '
    /path=[^ ]*\/(postgres|postmaster|pg_ctl) / {
      for (i = 1; i < NF; i++) if ($i == "Id") unit = $(i + 1)
      for (i = 1; i <= NF; i++) if ($i ~ /^\//) print unit, $i
    }')
  return 1
}

packaged_unit() {
  local unit=postgresql@$version-$debian_name
  if [ -n "$debian_name" ]; then
    if [ -z "${PG_CLUSTER_CONF_ROOT-}" ] && [ "$(unit_property "$unit" LoadState)" = loaded ]; then echo "$unit"; fi
    return
  fi
  for unit in "postgresql-$version" postgresql; do
    if [ "$(unit_property "$unit" Environment | sed -nE 's/(^|.* )"?PGDATA=([^" ]*).*/\2/p')" -ef "$DATA" ]; then echo "$unit"; return; fi
  done
}

find_unit() { [ -n "$START" ] || running_unit || grep . <<<"${UNIT%.service}" || remembered_unit || matching_unit || packaged_unit; }

# sudo -l also lists commands that would ask for a password, so this runs a harmless command of the same rule.
sudo_is_proved() { [ -n "$(sudo -n systemctl is-active "$systemd_unit" 2>/dev/null || true)" ]; }
sudo_is_listed() { { sudo -n -l systemctl start "$systemd_unit" && sudo -n -l systemctl stop "$systemd_unit"; } >/dev/null 2>&1; }
is_unit_active() { [[ $(systemctl is-active "$systemd_unit" 2>/dev/null || true) =~ ^(active|activating|reloading|deactivating)$ ]]; }

# Selects systemctl for starts and stops. Fails if there is a unit that this user cannot control.
use_systemd() {
  local without_effect=stop
  [ -n "$systemd_unit" ] || return 0
  grep -qsxF "$systemd_unit" "$state.unit" || write_file "$state.unit" "$systemd_unit"
  if [ "$user_id" = 0 ]; then systemctl=systemctl; return; fi
  if ! sudo_is_proved; then # older rules allow only start and stop
    if is_running && is_unit_active; then without_effect=start; fi
    sudo_is_listed && sudo -n systemctl "$without_effect" "$systemd_unit" >/dev/null 2>&1 || return
  fi
  systemctl='sudo -n systemctl'
}

sudo_error() { echo "$owner may not run 'sudo systemctl start $systemd_unit' without a password"; }

# When the last session of an ordinary user ends, logind removes that user's shared memory, and the server then rejects
# all connections (manual, "systemd RemoveIPC").
logout_removes_shared_memory() {
  local last_system_id
  last_system_id=$(awk '$1 == "SYS_UID_MAX" { print $2 }' /etc/login.defs 2>/dev/null) || true
  [[ -n ${XDG_SESSION_ID-} && ! -e /var/lib/systemd/linger/$(id -un) ]] && ((user_id > 999 || user_id > ${last_system_id:-999})) &&
    [ "$(busctl get-property org.freedesktop.login1 /org/freedesktop/login1 org.freedesktop.login1.Manager RemoveIPC 2>&1)" != 'b false' ]
}

# Only root can remove the cause. Until then, one idle process keeps the session from ending.
protect_shared_memory() {
  logout_removes_shared_memory || return 0
  # shellcheck disable=SC2016 # the inner shell expands it
  setsid flock -n "${XDG_RUNTIME_DIR:-$HOME}/.failover-session.lock" sh -c 'until [ -e "$1" ]; do sleep 60; done' \
    failover-keeps-session "/var/lib/systemd/linger/$(id -un)" </dev/null >/dev/null 2>&1 9<&- &
  disown
}
