#!/usr/bin/env bash
# Joins the parts in this directory into ../bash/rejoin.sh, the one file that is installed on database hosts.
# With --check, it only fails if that file is outdated.
set -euo pipefail
cd "$(dirname "$0")"

assemble() {
  local part
  echo '#!/usr/bin/env bash'
  cat settings.sh
  for part in common server systemd configuration source wal files facts choice archive abandoned save report install repeat rewind restore copy guard main; do
    printf '\n### Generated from src/main/rejoin/%s.sh by assemble.sh\n' "$part"
    cat "$part.sh"
  done
}

if [ "${1-}" != --check ]; then
  assemble >../bash/rejoin.sh
elif ! assemble | cmp -s - ../bash/rejoin.sh; then
  echo "rejoin.sh differs from its parts. Edit the parts, then run $PWD/assemble.sh." >&2
  exit 1
fi
