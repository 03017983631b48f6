# Messages, settings and file helpers.

# Configuration files and names can have any encoding. In a UTF-8 locale, grep and sed skip lines with invalid bytes.
export LC_ALL=C

say() { printf 'rejoin: %s\n' "$*"; }
die() { say "$*" >&2; exit 1; }

# Ends the script with the cause and the state in which it leaves the server.
fail() { die "$* $outcome"; }
outcome='Nothing was changed.'

# Prints the first error in the output of a program, or else its last line.
first_error() {
  { grep -m 1 -E '(error|fatal|ERROR|FATAL|PANIC): ' <<<"$1" || tail -n 1 <<<"${1:-no response}"; } |
    sed -E 's/.*(error|fatal|ERROR|FATAL|PANIC): +//'
}

settings=${FAILOVER_REJOIN_CONF:-/etc/failover-rejoin.conf}
# shellcheck source=/dev/null
[ ! -e "$settings" ] || . "$settings"
for name in SAVE_DAYS REPORT_ROWS REPORT_SECONDS RESTORE_SECONDS RESTORE_STALL_SECONDS STOP_SECONDS LOCK_SECONDS GUARD_SECONDS; do
  [[ ${!name} =~ ^(0|[1-9][0-9]{0,8})$ ]] || fail "$name in $settings must be a whole number, but is '${!name}'."
done
user_id=$(id -u)
cd / # postgres may not have access to the caller's directory

as_postgres() {
  if [ "$user_id" = 0 ]; then runuser -u "$owner" -- "$@"; else "$@"; fi
}

# Quote a value for a connection string and for a configuration file (PostgreSQL manual, 34.1.1.1 and 20.1.2).
quoted() { printf "'%s'" "$(printf %s "$1" | sed "s/[\\\\']/\\\\&/g")"; }
setting() { printf "%s = '%s'\n" "$1" "$(printf %s "$2" | sed "s/\\\\/&&/g; s/'/''/g")"; }

is_there() { [ -e "$1" ] || [ -L "$1" ]; }
kilobytes() { { as_postgres du -skc --exclude=pg_wal "$@" 2>/dev/null || true; } | tail -n 1 | cut -f 1; }

# Flushes the named files. Without -d, the sync of uutils (Ubuntu 25.10 and later) waits for every file system.
flush=(sync)
[[ $(sync --version 2>&1) != *uutils* ]] || flush+=(-d)

# Replaces a file atomically and durably. A link to it and its mode stay, even a read-only one.
write_file() { # FILE CONTENT
  # shellcheck disable=SC2016 # the inner shell expands these
  as_postgres bash -ec 'umask 077; file=$(readlink -m "$0") new=$file.rejoin-tmp
    [ ! -e "$new" ] || rm -f "$new"
    cat >"$new"
    [ ! -e "$file" ] || chmod --reference="$file" "$new"
    "$@" "$new"; mv -f "$new" "$file"; "$@" "${file%/*}"' "$1" "${flush[@]}" <<<"$2"
}

remove() {
  local path
  for path; do ! is_there "$path" || as_postgres rm -rf --one-file-system "$path" || return; done
}
