# shellcheck shell=bash
# Takes the place of the SSH login to a lab node's host. LabHosts puts the node's variables before this text.
# shellcheck disable=SC2154 # those variables
export PATH=/usr/local/bin:/usr/bin:/bin
if ! "${ask_lab[@]}" reach >/dev/null; then
  echo 'the host is unreachable during a simulated fault' >&2
  exit 255 # as ssh does
fi
# The empty environment keeps out the user's own PostgreSQL settings and login session. Lab servers have no Unix socket.
exec "${as_server_user[@]}" env -i "PATH=$PATH" "HOME=$home" "PGPASSFILE=$home/.pgpass" PGHOST=127.0.0.1 PGUSER=postgres \
  "FAILOVER_HOST_SETTINGS=$home" "SSH_ORIGINAL_COMMAND=$port $*" bash "${home%/*}/failover-host"
