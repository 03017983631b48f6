#!/usr/bin/env bash
# assemble.sh DIRECTORY: joins the parts beside this script into DIRECTORY/rejoin.sh, the one file that is installed on
# database hosts.
set -euo pipefail
mkdir -p "${1:?specify the directory for rejoin.sh}"
script=$(CDPATH='' cd "$1" && pwd)/rejoin.sh
cd "$(dirname "$0")"

assemble() {
  local part
  echo '#!/usr/bin/env bash'
  cat settings.sh
  for part in common server systemd configuration source wal files facts choice archive abandoned save report install repeat rewind restore recovery copy guard main; do
    printf '\n### Generated from src/main/rejoin/%s.sh by assemble.sh\n' "$part"
    cat "$part.sh"
  done
}

# Rewriting an unchanged file would make Maven rebuild the modules that depend on it.
cmp -s <(assemble) "$script" || assemble >"$script"
chmod 755 "$script"
