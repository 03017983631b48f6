# shellcheck shell=bash disable=SC2154 # server.sh sets the lower-case variables
# Reports and makes changes. With --dry-run, they are only reported.
dry_run=
backup_suffix=.before-failover-$(date -u +%Y%m%dT%H%M%S) # empty: keep no copies
reload_marker=/etc/failover-host/$PORT.reload            # lets the next run finish an interrupted one
needs_reload=

read_arguments() { case "$*" in '') ;; --dry-run | --check) dry_run=$1 ;; *) die "Usage: $0 [--dry-run|--check]" ;; esac; }

# keep FILE BLOCK PLACE LINES: with --check, prints the lines that configuration management must leave in a file.
keep() {
  [[ $dry_run == --check && -n $4 ]] || return 0
  { echo "$1${3:+, at the $3}:"; if [ -n "$2" ]; then with_block "$2" top "$4" </dev/null; else echo "$4"; fi | sed 's/^/  /'; } | sed 's/^/keep: /'
}
warn() { echo "warning: $*"; }

# Prints a change, and succeeds if it is to be made.
change() {
  echo "change: $*"
  [ -z "$dry_run" ]
}

# replace_file FILE MODE SUFFIX: writes standard input to a path without links. It works in a private directory, because
# another user may be able to put links next to the file.
replace_file() {
  local work target=../${1##*/}
  umask 077
  mkdir -p "${1%/*}"
  work=$(mktemp -d "$1.failover-XXXXXX")
  cd -P "$work" || exit
  [[ $PWD == "$work" && -O . ]] || die "${1%/*} was moved during the edit. Try again."
  trap 'rm -f old new; rmdir "../${PWD##*/}"' EXIT
  if [ -e "$target" ]; then
    cp -pP "$target" old
    [ ! -L old ] || die "$1 was replaced during the edit. Try again."
    cp -p old new
    chmod u+w new
  fi
  cat >new
  chmod "${2:---reference=old}" new
  sync new
  [[ ! -e old || -e $target$3 ]] || mv -T old "$target$3"
  mv -fT new "$target"
}

# write_file FILE USER MODE CONTENT DESCRIPTION: replaces a file atomically and keeps a copy. An empty MODE is kept.
# It writes as USER, so that a link in that user's directory gains nothing. The USER "-" selects one for a
# configuration file of PostgreSQL.
write_file() {
  local file user=$2
  file=$(readlink -m "$1")
  if cmp -s "$file" - <<<"$4" && [[ -z $3 || $(stat -c '%U %a' "$file") == "$2 $3" ]]; then return; fi
  [ "$user" != - ] || user=$(configuration_writer "$file")
  change "$5 ($1)" || return 0
  as_user "$user" bash -ec "$(declare -f die replace_file); replace_file \"\$@\"" - "$file" "$3" "$backup_suffix" <<<"$4"
  ! command -v restorecon >/dev/null || restorecon "${file%/*}" "$file" || true
}

# The owner can point hba_file or a link at any file. Root therefore writes only to the standard paths, or to a file that
# already has setup's block.
configuration_writer() {
  if as_owner test -O "$1" && as_owner test -w "${1%/*}"; then
    echo "$owner"
  elif [[ $1 == "$config" || $1 == "${config%/*}/pg_hba.conf" ]] ||
    { [[ $1 == *.conf ]] && as_owner grep -qE '^# BEGIN failover setup: (own|existing) roles' "$1"; }; then
    echo root
  else
    die "$owner cannot replace $1, and root edits only postgresql.conf and pg_hba.conf in ${config%/*}. If that is the" \
      "right file, put the lines '# BEGIN failover setup: own roles' and '# END failover setup: own roles' at its top."
  fi
}

read_file() { [ ! -e "$1" ] || as_user "${2/#-/$owner}" cat "$1"; }

# with_block NAME top|end LINES: copies standard input, and replaces or adds the marked block.
with_block() {
  LINES_OF_BLOCK=$3 awk -v first="# BEGIN failover setup: $1" -v last="# END failover setup: $1" -v place="$2" '
    BEGIN { if (ENVIRON["LINES_OF_BLOCK"] != "") block = first "\n" ENVIRON["LINES_OF_BLOCK"] "\n" last "\n" }
    { line = $0; sub(/\r$/, "", line) }
    line == first { inside = 1; if (!found++) text = text block }
    !inside { text = text $0 "\n" }
    line == last { inside = 0 }
    END {
      if (inside) { print "The line \"" last "\" was removed. Put it back." >"/dev/stderr"; exit 1 }
      printf "%s", found ? text : place == "top" ? block text : text block
    }'
}

# edit_file FILE USER MODE NAME top|end LINES DESCRIPTION
edit_file() {
  local content
  content=$(read_file "$1" "$2" | with_block "$4" "$5" "$6") || die "Cannot edit $1 as ${2/#-/$owner}."
  write_file "$1" "$2" "$3" "$content" "$7"
}

store_passwords() {
  local file files=("$home/.pgpass")
  [[ ${PASSFILE-} != /* || $PASSFILE == "$home/.pgpass" ]] || files+=("$PASSFILE")
  for file in "${files[@]}"; do
    edit_file "$file" "$owner" 600 "port $PORT" top "${PASSWORD_LINES:?}" 'Store the passwords for all nodes'
  done
}

request_reload() {
  needs_reload=yes
  [ -n "$dry_run" ] || [ ! -d "${reload_marker%/*}" ] || touch "$reload_marker"
}

reload_if_requested() {
  if [[ -n $needs_reload || -e $reload_marker ]] && is_running && change 'Reload PostgreSQL'; then
    as_owner "$bin/pg_ctl" -D "$data" -s reload
  fi
  [ -n "$dry_run" ] || rm -f "$reload_marker"
}

# Prints the user who writes the owner's SSH keys, the file's mode and its path.
authorized_keys() {
  local keys
  read -r keys _ <<<"$(sshd_setting authorizedkeysfile) .ssh/authorized_keys"
  keys=${keys//%h/$home} keys=${keys//%u/$owner} keys=${keys//%U/$(id -u "$owner")}
  [[ $keys == /* ]] || keys=$home/$keys
  if [[ $keys == "$home"/* ]] || as_owner test -O "${keys%/*}"; then echo "$owner 600 $keys"; else echo "root 644 $keys"; fi
}
