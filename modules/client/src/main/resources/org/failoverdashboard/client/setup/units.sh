# shellcheck shell=bash disable=SC2154 # server.sh and patroni.sh set the lower-case variables
# Moves the running server between Patroni's systemd unit and one of its own, without a restart.

server_unit_file=/etc/systemd/system/$own_unit.service
patroni_block() { echo "/etc/systemd/system/$patroni_unit.service.d/zz-failover-dashboard.conf"; }

# The server inherited these from Patroni. Its archive_command may need the environment.
inherited_unit_settings() {
  local instance=
  [[ $patroni_unit != *@* ]] || instance=${patroni_unit#*@}
  systemctl cat "$patroni_unit" | sed ':a; /\\$/{N; s/\\\n/ /; ba}' |
    grep -E '^(Environment(File)?|Limit[A-Z]+|OOMScoreAdjust|Nice|UMask|Group|SupplementaryGroups|Slice|TasksMax|(Memory|CPU|NUMA|IO)[A-Za-z]+|RuntimeDirectory(Mode)?) *=' |
    grep -v MALLOC_ARENA_MAX | sed "s|%[iI]|$instance|g" || true
}

# It has no PIDFile, because systemd would delete postmaster.pid when the unit gives the server back.
server_unit() {
  cat <<UNIT
# Written by failover setup. 'failover release' removes it when it hands the cluster back to Patroni.
[Unit]
Description=PostgreSQL on port $PORT
Wants=network-online.target
After=network-online.target
RequiresMountsFor=$data

[Service]
Type=forking
User=$owner
ExecStart=$bin/pg_ctl start -s -w -t 86400 -D $data -o --config-file=$config
ExecReload=$bin/pg_ctl reload -s -D $data
KillMode=mixed
KillSignal=SIGINT
TimeoutSec=infinity
RuntimeDirectoryPreserve=yes
$(inherited_unit_settings)

[Install]
WantedBy=multi-user.target
UNIT
}

# with_override COMMAND LINE...: runs a systemctl command on the server's unit, with temporary settings.
with_override() {
  local directory=/run/systemd/system/$own_unit.service.d status=0
  mkdir -p "$directory"
  printf '%s\n' '[Service]' "${@:2}" >"$directory/failover-dashboard.conf"
  systemctl daemon-reload
  systemctl "$1" "$own_unit" || status=$?
  remove_override
  return $status
}

remove_override() {
  rm -rf "/run/systemd/system/$own_unit.service.d"
  systemctl daemon-reload
}

# Until the server's next start, a shell stands in for it as the main process, and forwards the stop signal.
adopt_server() {
  local pid
  pid=$(postmaster_pid) || die 'PostgreSQL is not running. Start it.'
  [ -e "$server_unit_file" ] || write_file "$server_unit_file" root 644 "$(server_unit)" 'Write the unit of the server'
  systemctl enable -q --no-reload "$own_unit"
  if systemctl -q is-active "$own_unit"; then
    remove_override
  else
    with_override start Type=simple ExecStart= \
      "ExecStart=/bin/sh -c 'trap \"kill -INT $pid\" INT; tail -s 0.1 --pid=$pid -f /dev/null & wait; wait'"
  fi
}

restore_units() {
  local main
  [ -e "$server_unit_file" ] || return 0
  rm -f "$(patroni_block)"
  rmdir "$(dirname "$(patroni_block)")" 2>/dev/null || true
  main=$(unit_property "$own_unit" MainPID)
  with_override stop KillMode=none
  if [[ $main != 0 && $main != "$(postmaster_pid)" ]]; then pkill -P "$main" -x tail || true; fi
  systemctl disable -q --no-reload "$own_unit"
  rm "$server_unit_file"
  systemctl daemon-reload
}

# write_patroni_block ASSERTION: keeps a stop or a failed start of Patroni from ending the server in its control group.
write_patroni_block() {
  [ -d "$(dirname "$(patroni_block)")" ] || install -d -m 755 "$(dirname "$(patroni_block)")"
  write_file "$(patroni_block)" root 644 "# Failover Dashboard manages this cluster. To hand it back, run 'failover release'.
[Unit]
$1

[Service]
KillMode=process
ExecStop=
ExecStopPost=
RuntimeDirectoryPreserve=yes" "Override Patroni's unit"
}

# A unit in /etc cannot be masked.
block_patroni() {
  write_patroni_block "AssertPathExists=!$(patroni_block)"
  systemctl disable -q --no-reload "$patroni_unit"
  systemctl daemon-reload
}

unblock_patroni() {
  write_patroni_block ''
  [ "$patroni_enabled" != enabled ] || systemctl enable -q --no-reload "$patroni_unit"
  systemctl daemon-reload
}

# Prints the running units that systemd would stop together with Patroni.
dependent_units() {
  local name
  for name in $(for name in RequiredBy BoundBy ConsistsOf; do unit_property "$patroni_unit" $name; done); do
    [[ $name != *.service ]] || ! systemctl -q is-active "$name" || echo "$name"
  done
}
