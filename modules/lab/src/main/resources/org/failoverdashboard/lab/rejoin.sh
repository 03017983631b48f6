#!/usr/bin/env bash
# rejoin.sh CLUSTER NODE PRIMARY [COMMAND]: asks the lab that owns this directory to make the node a standby of the primary.
# COMMAND is rejoin, or another command of the lab. Uses Bash sockets, because they are fast and curl may be missing.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
port=$(sed -n 's/^port=//p' "$here/lab-control.properties")
token=$(sed -n 's/^token=//p' "$here/lab-control.properties")

mode=${4:-rejoin}
exec 3<>"/dev/tcp/127.0.0.1/$port"
printf 'POST /%s?cluster=%s&node=%s&primary=%s HTTP/1.0\r\nAuthorization: Bearer %s\r\nContent-Length: 0\r\n\r\n' \
  "$mode" "$1" "$2" "$3" "$token" >&3
IFS= read -r status <&3
tail -n 1 <&3
[[ $status == *" 200 "* ]]
