# shellcheck shell=bash
# Finds Node.js and npm, which build the frontend. Sourced; needs say.sh.

readonly NODE_WANTED=26

# They are needed only at build time. The packages of Debian and Ubuntu are too old, so none is installed.
find_node() {
  local version
  version=$(node --version 2>/dev/null) || version=missing
  command -v npm >/dev/null || version+=", and npm is missing"
  [[ $version =~ ^v([0-9]+)[^,]*$ ]] && ((BASH_REMATCH[1] >= NODE_WANTED)) && return
  die "The frontend build needs Node.js $NODE_WANTED or newer with npm, but 'node' in PATH is $version." \
    "Install it from https://nodejs.org/en/download, then try again."
}
