# shellcheck shell=bash
# Installs Debian packages where that is permitted. Sourced; needs say.sh and REPO.

# install_package PACKAGE...: installs the first that the distribution has. Never removes a conflicting package.
install_package() {
  local package apt=(env DEBIAN_FRONTEND=noninteractive apt-get -q)
  [ "$(id -u)" = 0 ] || apt=(sudo -n apt-get -q)
  "${apt[@]}" update || return
  for package; do
    "${apt[@]}" install -y --no-install-recommends --no-remove "$package" && return
  done
}

# need PURPOSE PACKAGE PROGRAM...: installs the package, unless a program with its name or one of the other names exists.
# "A|B" names alternatives, for a package whose name differs between distributions.
need() {
  local program packages
  IFS='|' read -ra packages <<<"$2"
  for program in "${packages[@]}" "${@:3}"; do
    command -v "$program" >/dev/null && return
  done
  if command -v apt-get >/dev/null && { [ "$(id -u)" = 0 ] || sudo -n true 2>/dev/null; }; then
    progress "Installing ${packages[0]}" "$REPO/.failover/logs/apt-${packages[0]}.log" install_package "${packages[@]}" && return
  fi
  die "$1 needs ${2//|/ or }, and it could not be installed. Run this, then try again:" \
    "  sudo apt-get install -y --no-install-recommends ${packages[0]}"
}
