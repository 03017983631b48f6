# shellcheck shell=bash
# Finds Node.js and npm, which build the frontend. Sourced; needs say.sh and packages.sh.

readonly NODE_WANTED=18

# They are needed only at build time.
find_node() {
  local version
  need "The frontend build" nodejs node
  need "The frontend build" npm
  version=$(node --version | sed -n 's/^v\([0-9]*\).*/\1/p')
  [ "${version:-0}" -ge "$NODE_WANTED" ] && return
  die "The frontend build needs Node.js $NODE_WANTED or newer, but 'node' in PATH is $(node --version)." \
    "Debian 12, Ubuntu 24.04 and newer have one: sudo apt-get install -y nodejs npm; on macOS: brew install node"
}
