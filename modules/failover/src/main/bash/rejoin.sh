#!/usr/bin/env bash
# rejoin.sh NODE PRIMARY_HOST PRIMARY_PORT [APPLICATION_NAME] [--dry-run]: makes this host's PostgreSQL server a standby
# of the given primary. APPLICATION_NAME is its name in synchronous_standby_names and defaults to NODE.
# Run it on the database host, as postgres or root; see docs/operations/rejoin.md. It uses pg_rewind if needed and possible,
# and otherwise takes a base backup. --dry-run only prints that choice. With --require base-backup at the end it always
# takes one, and also accepts an empty, damaged or outdated data directory.
# Put settings in /etc/failover-rejoin.conf, as NAME='value':
CLUSTER=                                # Debian: version/name, such as 15/main; required if there are several
DATA=                                   # data directory, if it is not in the Debian or RHEL default location
BIN=                                    # directory of the PostgreSQL binaries
REPLICATION='user=replicator'           # replication connection parameters; put passwords in ~postgres/.pgpass.
                                        # An application_name here overrides the argument
REWIND='user=rewind dbname=postgres'    # pg_rewind connection parameters; empty: always take a base backup
SLOT=                                   # replication slot; defaults to the server's primary_slot_name
WAL_DIRECTORY=                          # target of the pg_wal link, for a rebuild of an empty data directory
COPY_OPTIONS=                           # more options of pg_basebackup, such as --tablespace-mapping=OLD=NEW
EXTENSION_DATA='pg_tde|pg_encryption|pg_foreign_file|cstore_fdw|orioledb_.*'
                                        # names in the data directory that hold data of extensions, and so come from the primary
RESTORE=                                # shell command that restores a backup into the empty directory %p. It is tried
                                        # before pg_basebackup; see docs/operations/wal-archive.md
RESTORE_TABLESPACE=                     # appended to RESTORE for each tablespace: %o is its OID, %p its directory
RESTORE_SECONDS=7200                    # time limit for the restore and its WAL replay
RESTORE_STALL_SECONDS=300               # time limit for a restored server to get its next WAL segment
ARCHIVE_SECONDS=60                      # time limit for archiving the remaining WAL before the rejoin
STOP_SECONDS=180                        # time limit for a fast shutdown, after which an immediate one follows
SAVE_DIRECTORY=                         # for the diverged WAL and the server log; defaults to ~postgres/rejoin-saved
SAVE_DAYS=30                            # after this many days, a later rejoin deletes saved data, unless it may hold lost commits
REPORT_ROWS=100000                      # maximum number of lost rows to report; 0: no row values leave this host
REPORT_SECONDS=300                      # time limit for reading the lost rows of one database
GUARD_SECONDS=300                       # how long the guard of failover-host fences a started primary for a missing node
UNIT=                                   # systemd unit, if it is not found automatically
START=                                  # start and stop commands, to replace pg_ctlcluster, systemctl
STOP=                                   # or pg_ctl
set -euo pipefail

### Generated from src/main/rejoin/common.sh by assemble.sh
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
for name in SAVE_DAYS REPORT_ROWS REPORT_SECONDS RESTORE_SECONDS RESTORE_STALL_SECONDS STOP_SECONDS GUARD_SECONDS; do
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

### Generated from src/main/rejoin/server.sh by assemble.sh
# Finds, stops and starts the local server.

rebuild='' debian_log=''

# Debian keeps the configuration outside the data directory. A new host has none inside with any layout, so its
# directory is looked up among Debian's clusters.
is_debian_cluster() {
  local paths
  command -v pg_lsclusters >/dev/null || return 1
  [ -z "$CLUSTER" ] || return 0
  [ ! -e "$DATA/postgresql.conf" ] || return 1
  [ -d "$DATA" ] || return 0
  while read -r _ _ _ _ _ paths; do
    if [[ $paths == "$DATA "* || ${paths%% *} -ef $DATA ]]; then return 0; fi
  done < <(pg_lsclusters -h)
  return 1
}

find_debian_server() {
  local named=$DATA found name
  found=$(pg_lsclusters -h | awk -v want="$CLUSTER" '!want || $1 "/" $2 == want { print $1, $2, $5 }')
  [ "$(grep -c . <<<"$found")" = 1 ] || die "CLUSTER in $settings must name one of: $(pg_lsclusters -h | awk '{ printf "%s/%s ", $1, $2 }')"
  read -r version name owner <<<"$found"
  BIN=${BIN:-/usr/lib/postgresql/$version/bin}
  config=${PG_CLUSTER_CONF_ROOT:-/etc/postgresql}/$version/$name/postgresql.conf
  DATA= # read it from the configuration instead
  DATA=$(configured data_directory)
  resolve_data || die "no data directory at '$DATA'. Check data_directory in $config."
  [ -z "$named" ] || [ "$named" -ef "$DATA" ] || fail "DATA in $settings is '$named', but $version/$name uses '$DATA'."
  debian_log=$(readlink -e "${config%/*}/log" || echo "/var/log/postgresql/postgresql-$version-$name.log")
  debian_name=$name
}

find_other_server() {
  [ -n "$DATA" ] || DATA=$({ ls -d /var/lib/pgsql/data /var/lib/pgsql/*/data 2>/dev/null || true; } | tail -n 1)
  resolve_data || die "no data directory at '$DATA'. Set DATA in $settings."
  owner=$(stat -c %U "$DATA") config=$DATA/postgresql.conf
  if [ -n "$rebuild" ]; then
    version=$(primary_version)
  else
    version=$(data_version)
  fi
  if [ -z "$BIN" ]; then
    for BIN in "/usr/pgsql-$version/bin" "/usr/lib/postgresql/$version/bin" ""; do [ ! -d "$BIN" ] || break; done
    BIN=${BIN:-$(dirname "$(readlink -f "$(command -v pg_rewind)")")}
  fi
}

resolve_data() {
  [ -d "$DATA" ] || return
  DATA=$(readlink -f "$DATA")
  [ -s "$DATA/PG_VERSION" ] || is_new_host || [[ -n $rebuild && (-d $DATA/pg_xact || -d $DATA/pg_multixact) ]]
}

# The directory $state exists until a rejoin has succeeded. The files $state.* outlast it.
find_server() {
  debian_name=''
  if is_debian_cluster; then find_debian_server; else find_other_server; fi
  home=$(getent passwd "$owner" | cut -d : -f 6)
  state=$home/.rejoin-$(cksum <<<"$DATA" | cut -d ' ' -f 1)
  SAVE_DIRECTORY=$(readlink -m "${SAVE_DIRECTORY:-$home/rejoin-saved}")
  systemd_unit=$(find_unit)
}

lock_data() {
  as_postgres touch "$state.lock" || fail "$owner cannot write to its home directory '$home'."
  exec 9<"$state.lock" # the server must not inherit this descriptor
  flock -n 9 || fail "another rejoin.sh is running on $DATA."
}

postmaster_pid() { head -n 1 "$DATA/postmaster.pid" 2>/dev/null; }

# After a reboot, the recorded PID may belong to another process. pg_ctl would take that for the server.
is_running() {
  local pid directory
  pid=$(postmaster_pid) && pid=${pid#-} && [[ $pid =~ ^[0-9]+$ ]] || return
  directory=/proc/$pid/cwd
  if [ -e "$directory" ]; then
    [ "$directory" -ef "$DATA" ]
  else
    grep -qsE '^[0-9]+ \((postgres|postmaster)\) [^Z]' "/proc/$pid/stat"
  fi
}

signal_server() { ! is_running || as_postgres "$BIN/pg_ctl" kill "$1" "$(postmaster_pid | tr -d -)"; }
is_stopping() { grep -qs '^stopping' "$DATA/postmaster.pid"; }

server_children() { { grep -lsE "^PPid:\s$(postmaster_pid)$" /proc/[0-9]*/status || true; } | cut -d / -f 3; }

# Prints the titles of the server's processes, such as "archiver archiving 000000010000000000000007". A process that
# only rejects a connection has none.
process_titles() {
  local process
  server_children | while read -r process; do
    { tr -d '\0' <"/proc/$process/cmdline"; } 2>/dev/null || true
    echo
  done | sed -E '/^postgres: /!d; s/^postgres: ([^ ]*: )?//; s/ +$//; /^(logger|stats collector)?$/d'
}

server_processes() { process_titles | paste -sd , | cut -c 1-300; }

# Prints the processes that must exit before the shutdown checkpoint can begin, such as sessions and background workers.
checkpoint_blockers() {
  is_stopping && [ "$(cluster_state)" != 'shutting down' ] || return 0
  process_titles | grep -vE '^(checkpointer|archiver|io worker|walsender .* streaming )' || true
}

request_stop() {
  [ -z "$systemctl" ] || $systemctl stop "$systemd_unit" || true # has no effect on a server outside the unit
  if [ -n "$STOP" ]; then $STOP || true; else signal_server INT || true; fi
}

# Succeeds once the server has stopped, and fails if the shutdown hangs. Only the shutdown checkpoint may take long.
# Before and after it, the server waits for processes to exit, so a short time without progress is enough.
await_shutdown() { # PID_OF_STOP_COMMAND
  local started=$SECONDS polled=$SECONDS progressed=$SECONDS processes previous='' receiver_polls=0 blockers count fewest=''
  while is_running; do
    sleep 0.05
    release_archiver || return
    ((SECONDS > polled)) || continue
    polled=$SECONDS processes=$(server_processes)
    if [[ -n $STOP && ! -d /proc/$1 ]] && ((SECONDS - started > 2)) && ! is_stopping && is_running; then
      fail "cannot stop the server in $DATA. Check STOP in $settings."
    fi
    # A WAL receiver that is ahead of its upstream can ignore the shutdown until wal_receiver_timeout.
    if [[ $processes == *walreceiver* ]] && is_stopping && ((++receiver_polls > 4)); then return 1; fi
    if read_control && is_shut_down; then
      [ "$processes" = "$previous" ] || previous=$processes progressed=$SECONDS
    else
      blockers=$(checkpoint_blockers) count=$(grep -c . <<<"$blockers" || true)
      if ((count == 0)); then progressed=$SECONDS; elif ((count < ${fewest:-count + 1})); then fewest=$count progressed=$SECONDS; fi
      # A worker with its own signal handler, such as that of pg_cron, keeps waiting for a commit that the fence holds.
      if [[ $blockers =~ waiting\ for\ [0-9A-F]+/ ]] && ((SECONDS - progressed >= 2)) &&
        is_fence "$(configured synchronous_standby_names)"; then return 1; fi
    fi
    ((SECONDS - progressed < 15 && SECONDS - started < STOP_SECONDS)) || return 1
  done
}

request_immediate_stop() {
  signal_server QUIT || true
  [ -z "$paused_archiver" ] || kill -QUIT "$paused_archiver" 2>/dev/null || true
  resume_archiver
}

# Processes of a killed postmaster can outlive it, and a server in a container has another PID than it has recorded.
is_data_in_use() {
  local file
  while read -r file; do
    [ ! "${file%stat}cwd" -ef "$DATA" ] || return 0
  done < <(grep -lsE '^[0-9]+ \((postgres|postmaster)\) [^Z]' /proc/[0-9]*/stat)
  return 1
}

# After a power failure, a lock file can be empty or name another process. PostgreSQL then refuses to start
# (miscinit.c, CreateLockFile). The caller holds the script's lock.
remove_stale_lock_files() {
  local directory file
  [ -e "$DATA/postmaster.pid" ] && ! is_running && ! is_data_in_use || return 0
  while read -r directory; do
    file=$directory/.s.PGSQL.$(configured port).lock
    [[ $directory == /* && -e $file ]] || continue
    if [[ ! -s $file || $(sed -n 2p "$file" 2>/dev/null) -ef $DATA ]]; then remove "$file" || true; fi
  done < <(configured unix_socket_directories | tr -d '"' | tr , '\n')
  remove "$DATA/postmaster.pid"
}

stop_server() {
  local stopper deadline
  request_stop 9<&- &
  stopper=$!
  if ! await_shutdown "$stopper"; then
    say "the shutdown is waiting for: $(server_processes). Using an immediate shutdown."
    request_immediate_stop
    deadline=$((SECONDS + 30))
    while is_running; do
      ((SECONDS < deadline)) || die "cannot stop the server in $DATA, because these processes do not exit: \
postmaster $(postmaster_pid),$(server_processes). Check the disks and mounts of the host."
      sleep 0.2
    done
  fi
  for ((deadline = SECONDS + STOP_SECONDS + 30; SECONDS < deadline; )); do
    [ -d "/proc/$stopper" ] || { remove_stale_lock_files; return; }
    sleep 0.05
  done
  die "the server has stopped, but '${STOP:-systemctl stop $systemd_unit}' does not return. Check for processes that it waits for."
}

# The shutdown checkpoint would recycle the WAL that pg_rewind and the report need.
stop_keeping_wal() {
  if is_running; then
    pause_archiver
    if edit_settings append_line "$keep_all_wal"; then
      signal_server HUP || true
    elif [[ $required != *-stop ]]; then # the disk may be full, and only a switchover needs the checkpoint
      request_immediate_stop
    fi
  fi
  stop_server
  resume_archiver
  remove_temporary_settings
}

start_server() {
  if [ -n "$START" ]; then
    $START
  elif [ -n "$systemctl" ]; then
    $systemctl start "$systemd_unit"
  elif [ -n "$debian_name" ]; then
    pg_ctlcluster "$version" "$debian_name" start
  else # without -l, the server would keep this script's output open
    as_postgres "$BIN/pg_ctl" -D "$DATA" -l "$DATA/start.log" -w start
  fi 9<&-
}

# Succeeds if the server is running. pg_ctl waits only one minute, but after a long base backup the server may replay
# WAL for longer before it accepts connections.
start_standby() { start_server || is_running; }

# Starts the server, or ends the script with the error that the server logged.
start_or_explain() { # NAME
  local started error
  started=$(($(date +%s) - 1))
  ! start_standby || return 0
  error=$(cd "$DATA" && as_postgres find -H "$(configured log_directory | grep . || echo log)" start.log ${debian_log:+"$debian_log"} -maxdepth 1 -type f \
    -newermt "@$started" -exec tail -qn 20 {} + 2>/dev/null | grep -E 'FATAL|PANIC' | grep -v 'the database system is' | tail -n 1) || true
  die "$1 failed to start${error:+: ${error#*:  }}. Check its log${systemd_unit:+ and the journal of $systemd_unit}."
}

read_control() { controlled=$(as_postgres env LC_ALL=C "$BIN/pg_controldata" -D "$DATA" 2>&1); }
control() { sed -n "s/^$1: *//p" <<<"$controlled"; }
is_standby() { [[ $(cluster_state) =~ ^(in\ archive|shut\ down\ in)\ recovery$ ]]; }
is_shut_down() { [[ $(cluster_state) == 'shut down'* ]]; }

# A primary that is stopped during crash recovery also records "shut down in recovery" (xlog.c, CreateRestartPoint).
# It has no minimum recovery point, or still the one from its promotion, and its files can be newer than that.
cluster_state() {
  local recorded
  recorded=$(control 'Database cluster state')
  if [[ $recorded == 'shut down in recovery' && ! -e $DATA/standby.signal &&
    $(control "Min recovery ending loc's timeline") != "$(control "Latest checkpoint's TimeLineID")" ]]; then
    recorded='in crash recovery'
  fi
  echo "$recorded"
}

# Runs SQL from standard input in single-user mode, which has no clients, background workers or autovacuum.
# wal_keep_size stops its checkpoints from recycling the WAL that pg_rewind needs. With archive_mode, its shutdown would
# queue an abandoned segment.
single_user() { # DATABASE SECONDS [OPTION...]
  as_postgres timeout -k 60 "$2" "$BIN/postgres" --single -j -D "$DATA" -c "config_file=$config" -c exit_on_error=on \
    -c wal_keep_size=1000TB -c archive_mode=off -c default_transaction_read_only=off -c synchronous_commit=local -c statement_timeout=0 \
    -c search_path=pg_catalog -c log_destination=stderr -c log_min_error_statement=panic "${@:3}" -- "$1" >/dev/null
}

### Generated from src/main/rejoin/systemd.sh by assemble.sh
# Keeps the server in its systemd unit, and protects it from logind.

systemd_unit='' systemctl=''

unit_property() { systemctl show -p "$2" "$1" 2>/dev/null | sed -n "s/^$2=//p" || true; }

# A server that was started by hand is in the control group of sshd, cron or a session, whose main process it is not.
running_unit() {
  local pid unit
  is_running && pid=$(postmaster_pid) || return
  unit=$(sed -nE '/^(0:|[0-9]+:name=systemd):/s|.*/([^/]+)\.service$|\1|p' "/proc/$pid/cgroup" | head -n 1)
  [ -n "$unit" ] && [ "$(unit_property "$unit" MainPID)" = "$pid" ] && echo "$unit"
}

remembered_unit() {
  local unit
  unit=$(cat "$state.unit" 2>/dev/null) && [ "$(unit_property "$unit" User)" = "$owner" ] && echo "$unit"
}

# Prints a loaded unit that runs PostgreSQL on this data directory.
matching_unit() {
  local unit path
  while read -r unit path; do
    if [[ $path -ef $DATA || $path -ef $config ]]; then echo "${unit%.service}"; return; fi
  done < <(systemctl show --all -p Id -p ExecStart -p Environment '*.service' 2>/dev/null | awk -v RS= -F '[ \n="]+' '
    /path=[^ ]*\/(postgres|postmaster|pg_ctl) / {
      for (i = 1; i < NF; i++) if ($i == "Id") unit = $(i + 1)
      for (i = 1; i <= NF; i++) if ($i ~ /^\//) print unit, $i
    }')
  return 1
}

packaged_unit() {
  local unit=postgresql@$version-$debian_name
  if [ -n "$debian_name" ]; then
    if [ -z "${PG_CLUSTER_CONF_ROOT-}" ] && [ "$(unit_property "$unit" LoadState)" = loaded ]; then echo "$unit"; fi
    return
  fi
  for unit in "postgresql-$version" postgresql; do
    if [ "$(unit_property "$unit" Environment | sed -nE 's/(^|.* )"?PGDATA=([^" ]*).*/\2/p')" -ef "$DATA" ]; then echo "$unit"; return; fi
  done
}

find_unit() { [ -n "$START" ] || running_unit || grep . <<<"${UNIT%.service}" || remembered_unit || matching_unit || packaged_unit; }

# sudo -l also lists commands that would ask for a password, so this runs a harmless command of the same rule.
sudo_is_proved() { [ -n "$(sudo -n systemctl is-active "$systemd_unit" 2>/dev/null || true)" ]; }
sudo_is_listed() { { sudo -n -l systemctl start "$systemd_unit" && sudo -n -l systemctl stop "$systemd_unit"; } >/dev/null 2>&1; }
is_unit_active() { [[ $(systemctl is-active "$systemd_unit" 2>/dev/null || true) =~ ^(active|activating|reloading|deactivating)$ ]]; }

# Selects systemctl for starts and stops. Fails if there is a unit that this user cannot control.
use_systemd() {
  local without_effect=stop
  [ -n "$systemd_unit" ] || return 0
  grep -qsxF "$systemd_unit" "$state.unit" || write_file "$state.unit" "$systemd_unit"
  if [ "$user_id" = 0 ]; then systemctl=systemctl; return; fi
  if ! sudo_is_proved; then # older rules allow only start and stop
    if is_running && is_unit_active; then without_effect=start; fi
    sudo_is_listed && sudo -n systemctl "$without_effect" "$systemd_unit" >/dev/null 2>&1 || return
  fi
  systemctl='sudo -n systemctl'
}

sudo_error() { echo "$owner may not run 'sudo systemctl start $systemd_unit' without a password"; }

# When the last session of an ordinary user ends, logind removes that user's shared memory, and the server then rejects
# all connections (manual, "systemd RemoveIPC").
logout_removes_shared_memory() {
  local last_system_id
  last_system_id=$(awk '$1 == "SYS_UID_MAX" { print $2 }' /etc/login.defs 2>/dev/null) || true
  [[ -n ${XDG_SESSION_ID-} && ! -e /var/lib/systemd/linger/$(id -un) ]] && ((user_id > 999 || user_id > ${last_system_id:-999})) &&
    [ "$(busctl get-property org.freedesktop.login1 /org/freedesktop/login1 org.freedesktop.login1.Manager RemoveIPC 2>&1)" != 'b false' ]
}

# Only root can remove the cause. Until then, one idle process keeps the session from ending.
protect_shared_memory() {
  logout_removes_shared_memory || return 0
  # shellcheck disable=SC2016 # the inner shell expands it
  setsid flock -n "${XDG_RUNTIME_DIR:-$HOME}/.failover-session.lock" sh -c 'until [ -e "$1" ]; do sleep 60; done' \
    failover-keeps-session "/var/lib/systemd/linger/$(id -un)" </dev/null >/dev/null 2>&1 9<&- &
  disown
}

### Generated from src/main/rejoin/configuration.sh by assemble.sh
# Reads the server's configuration, and edits postgresql.auto.conf.

keep_all_wal="wal_keep_size = '1000TB'"
read_only="default_transaction_read_only = 'on'"

# Prints nothing for a setting that this version lacks. why_unready rejects an unreadable configuration.
configured() { as_postgres "$BIN/postgres" ${DATA:+-D "$DATA"} -c "config_file=$config" -C "$1" 2>/dev/null || true; }

is_fence() { [[ $1 == *'failover-dashboard: nobody'* ]]; }

edit_settings() { # FILTER [ARGUMENT...]
  local file=$DATA/postgresql.auto.conf before='' after
  [ ! -e "$file" ] || before=$(as_postgres cat "$file") || return
  after=$("$@" <<<"$before") || return
  [ "$after" = "$before" ] || write_file "$file" "$after"
}

append_line() { cat && printf '%s\n' "$1"; }
without_lines() { grep -vxF -e "$1" || [ $? = 1 ]; }

# The line is recorded first, so that the next run removes it if this one is killed.
add_temporary_setting() { write_file "$state.temporary" "$1" && edit_settings append_line "$1"; }

remove_temporary_settings() {
  local lines
  lines=$(echo "$keep_all_wal"; cat "$state.temporary" 2>/dev/null || true)
  if grep -qsxF -e "$lines" "$DATA/postgresql.auto.conf"; then
    edit_settings without_lines "$lines" || return
    signal_server HUP || true
  fi
  remove "$state.temporary"
}

# Filter that removes the fence. The fence stores the old values in synchronous_standby_names.
without_fence() {
  local lines fence names commit='' drop="$read_only$"
  lines=$(cat)
  fence=$(sed -n "s/^synchronous_standby_names = '\"failover-dashboard: nobody, \(.*\)\"'$/, \1/p" <<<"$lines")
  if [ -n "$fence" ]; then
    drop+='|synchronous_standby_names *='
    commit=$(sed -n 's/^, [^,]*, synchronous_commit was \([a-z_]*\).*/\1/p' <<<"$fence")
    [ -z "$commit" ] || drop+='|synchronous_commit *='
  fi
  sed -E "/^($drop)/d" <<<"$lines"
  names=${fence#*, instead of }
  [ "$names" = "$fence" ] || printf "synchronous_standby_names = '%s'\n" "${names//\"\"/\"}"
  case $commit in '' | unset) ;; *) setting synchronous_commit "$commit" ;; esac
}

# Filter that removes the fence and sets the upstream.
standby_settings() {
  local conninfo=$upstream drop='default_transaction_read_only|primary_conninfo|primary_slot_name|recovery_target[a-z_]*'
  without_fence | sed -E "/^($drop) *=/d; /^$keep_all_wal$/d"
  [[ $REPLICATION == *dbname* ]] || conninfo+=' dbname=postgres' # needed only for slot synchronization
  [[ $REPLICATION =~ verify-full|require_auth ]] || ((version < 16)) || conninfo+=' require_auth=!password'
  setting primary_conninfo "$conninfo"
  setting primary_slot_name "$SLOT"
}

# Clears recovery targets left by a point-in-time recovery. With them, a standby would end recovery and accept writes,
# or fail to start (manual, 20.5.6).
clear_recovery_targets() {
  local target
  for target in "" _lsn _name _time _xid; do
    [ -z "$(configured "recovery_target$target")" ] || add_setting "recovery_target$target" ""
  done
  [ "$(configured recovery_target_timeline)" = latest ] || add_setting recovery_target_timeline latest
}

add_setting() { edit_settings append_line "$(setting "$@")"; }

configure_standby() {
  local file
  # First, because a server without the fence must never start as a primary.
  [ -e "$DATA/standby.signal" ] || { as_postgres touch "$DATA/standby.signal" && "${flush[@]}" "$DATA"; }
  edit_settings standby_settings
  clear_recovery_targets
  # pg_rewind also copies the primary's .ready files. After a promotion this server would archive that WAL again, and an
  # archive_command that refuses to overwrite would fail forever (manual, 25.3.1). The .done file must be empty, because
  # Failover Dashboard takes any content as proof that the WAL file was archived.
  [ "$(configured archive_mode)" = always ] || for file in "$DATA"/pg_wal/archive_status/*.ready; do
    ! is_there "$file" || { as_postgres touch "${file%.ready}.done" && remove "$file"; }
  done
}

# Earlier versions saved the configuration in $state, and let pg_rewind overwrite it. This completes such a run.
restore_saved_configuration() {
  local file
  is_there "$state/postgresql.auto.conf" || return 0
  while IFS= read -r file; do
    remove "${DATA:?}/$file"
    is_there "$state/$file" || continue
    as_postgres mkdir -p "$(dirname "$DATA/$file")"
    as_postgres cp -aT "$state/$file" "$DATA/$file"
    if [ ! -L "$DATA/$file" ] && grep -qs 'PRIVATE KEY' "$DATA/$file"; then as_postgres chmod 600 "$DATA/$file"; fi
  done < <({ cat "$state/.own" 2>/dev/null || ls "$state"; } | grep .; echo postgresql.auto.conf)
  remove "$state/postgresql.auto.conf"
}

### Generated from src/main/rejoin/source.sh by assemble.sh
# Queries the source, which is the server to follow.

# Without these, a primary that fails during the rejoin would block it, and every retry, for hours.
timeouts='connect_timeout=10 keepalives_idle=5 keepalives_interval=5 keepalives_count=3 tcp_user_timeout=20000'

set_source() { # HOST PORT APPLICATION_NAME
  primary=$1:$2
  address="host=$(quoted "$1") port=$(quoted "$2")"
  upstream="$REPLICATION $address"
  [[ $REPLICATION == *application_name* ]] || upstream+=" application_name=$(quoted "$3")"
}

# as_client PARAMETERS COMMAND...: runs a program that logs in to another host. From version 16 on, libpq then sends no
# password in clear text, unless the parameters verify the host or have their own require_auth. The variable is not
# exported, because a server that this script starts would apply it to its users' foreign servers.
as_client() {
  if [[ $1 == *verify-full* ]]; then as_postgres "${@:2}"; else as_postgres env 'PGREQUIREAUTH=!password' "${@:2}"; fi
}

# dbname=replication makes psql use the same .pgpass entry as a standby (manual, 34.16).
as_upstream() {
  as_client "$REPLICATION" env PGOPTIONS='-c default_transaction_read_only=off' \
    psql -w -XAtq -F ' ' -v ON_ERROR_STOP=1 -d "$timeouts $upstream dbname=replication replication=true" -c "$@"
}

# Prints options that override the time limits of the source's roles and databases.
without_timeouts() {
  local names=(statement lock idle_in_transaction_session) major=${version:-0}
  major=${major//[!0-9]/}
  ((10#0$major < 14)) || names+=(idle_session)
  ((10#0$major < 17)) || names+=(transaction)
  printf -- '-c %s_timeout=0 ' "${names[@]}"
}

# With the default search_path, a user's function could run in place of a built-in one.
as_rewind() {
  [ -n "$REWIND" ] && as_client "$REWIND" env PGOPTIONS="$(without_timeouts)" timeout --foreground 120 \
    psql -w -XAtq -v ON_ERROR_STOP=1 -d "$timeouts $REWIND $address" -c 'set search_path = pg_catalog, pg_temp' -c "$@"
}

identify() { as_upstream IDENTIFY_SYSTEM; }
connection_error() { echo "cannot connect to $primary as the REPLICATION user${login_error:+: $login_error}. Check its pg_hba.conf and the local .pgpass of $owner"; }
primary_version() { as_upstream 'SHOW server_version_num' | sed 's/....$//' || fail "$(connection_error)."; }
primary_history() { as_upstream "TIMELINE_HISTORY $timeline" | sed '1s/^[^ ]* //'; }

# Prints t or f, or nothing if that is unknown.
source_has_wal() { as_rewind "select (pg_stat_file('pg_wal/$1', true)).size is not null" 2>/dev/null || true; }

# Prints "LINK|LOCATION" for each tablespace.
source_tablespaces() {
  as_rewind "select 'pg_tblspc/' || oid, pg_tablespace_location(oid) from pg_tablespace where pg_tablespace_location(oid) like '/%'" 2>/dev/null
}

# Prints the primary's WAL directory if this host has the same one. Only a superuser can read that link.
wal_directory_of_primary() {
  local directory
  directory=$(as_rewind "begin; create temp table link (target text); copy link from program 'readlink pg_wal'" \
    -c 'table link' -c rollback 2>/dev/null) || true
  [[ $directory != /* || ! -d $directory ]] || echo "$directory"
}

# Opens the files that pg_rewind may read, and prints "SIZE|PATH" for the large ones. The periodic check skips empty
# files, because a named pipe looks like one and would block the session. pg_rewind fails on a wrongly encoded name.
list_source_files() {
  as_rewind "with recursive files (path, size, isdir, depth) as (
      select '.', 0::bigint, true, 0
      union all
      select path || '/' || name, s.size, s.isdir, depth + 1
      from (select * from files where isdir ${periodic:+and depth < 2} offset 0) f,
        pg_ls_dir(path, true, false) name, pg_stat_file(path || '/' || name, true) s)
    select size, substr(path, 3) from files
    where case when not isdir and path !~ '/pgsql_tmp' ${periodic:+and size > 0}
      then size + length(pg_read_binary_file(convert_from(textsend(path), pg_client_encoding()), 0, 0, true)) >= 1048576 end"
}

# Until its first checkpoint, a promoted server reports its previous timeline and pg_rewind does nothing. Without the
# privilege to run CHECKPOINT, this waits for the next one, which can take minutes.
await_checkpoint() {
  local i reported
  for ((i = 0; i < 120; i++)); do
    reported=$(as_rewind 'select timeline_id from pg_control_checkpoint()') || return
    [ "$reported" != "$timeline" ] || return 0
    ((i % 10 == 0)) || { sleep 1 && continue; }
    # The slot keeps this additional checkpoint from removing WAL that another node needs.
    # shellcheck disable=SC2016 # the shell that psql starts expands it
    SOURCE="$timeouts $REWIND $address" as_upstream "CREATE_REPLICATION_SLOT rejoin_$$ TEMPORARY PHYSICAL RESERVE_WAL" \
      -c '\! psql -w -Xq -d "$SOURCE" -c checkpoint' >/dev/null 2>&1 || true
  done
  echo 'none has completed since the promotion. Run CHECKPOINT there, or grant pg_checkpoint to the REWIND user'
  return 1
}

# Makes the primary retain WAL during the rewind or base backup and its replay. By default, a new slot retains no WAL
# until a standby streams from it (manual, 9.27.6 and 55.4).
reserve_wal() {
  local state
  state=$(as_upstream "READ_REPLICATION_SLOT \"$SLOT\"" 2>/dev/null || true) # from version 15 on
  [ "$state" != 'physical  ' ] || as_upstream "DROP_REPLICATION_SLOT \"$SLOT\"" || true
  as_upstream "CREATE_REPLICATION_SLOT \"$SLOT\" PHYSICAL RESERVE_WAL" >/dev/null 2>&1 || true # it may already exist
  if ! as_client "$REPLICATION" "$BIN/pg_receivewal" -d "$upstream" --slot="$SLOT" --create-slot --if-not-exists; then
    say "cannot create slot $SLOT on $primary. The standby will stream without a slot."
    SLOT=
  fi
}

### Generated from src/main/rejoin/wal.sh by assemble.sh
# Reads the timelines and the WAL of both servers, and finds where they differ.

no_end=7FFFFFFF/FFFFFFFF # the end of a current timeline
record_header=24         # bytes, including the checksum of the whole record (xlogrecord.h)
fork=''

# An LSN as a number.
lsn() { [[ $1 =~ ^[0-9A-F]+/[0-9A-F]+$ ]] && echo $((16#${1%/*} << 32 | 16#${1#*/})); }
format_lsn() { printf '%X/%X' $(($1 >> 32)) $(($1 & 0xFFFFFFFF)); }
checkpoint_lsn() { lsn "$(control 'Latest checkpoint location')"; }

# Prints the local timeline. Until its first checkpoint, a promoted server shows it only in the recovery end location.
own_timeline() {
  local checkpoint recovery
  checkpoint=$(control "Latest checkpoint's TimeLineID") recovery=$(control "Min recovery ending loc's timeline")
  echo $((checkpoint > recovery ? checkpoint : recovery))
}

# Reads both timeline histories as lines of "TIMELINE END". Sets fork to the LSN at which they part, if they do.
find_fork() {
  local id end own_id own_end
  read_control
  segment_size=$(control 'Bytes per WAL segment') fork='' their_timelines='' common_timeline=0
  [ "$timeline" = 1 ] || their_timelines=$(primary_history | grep /)$'\n' || return
  their_timelines+="$timeline $no_end"
  own_timelines=$(
    as_postgres cat "$DATA/pg_wal/$(printf %08X "$(own_timeline)").history" 2>/dev/null | grep / || true # timeline 1 has none
    echo "$(own_timeline) $no_end"
  )
  while read -r id end _ <&3 && read -r own_id own_end _ <&4 && [ "$id" = "$own_id" ]; do
    fork=$(($(lsn "$end") < $(lsn "$own_end") ? $(lsn "$end") : $(lsn "$own_end")))
    common_timeline=$id
    [ "$end" = "$own_end" ] || break
  done 3<<<"$their_timelines" 4<<<"$own_timelines"
  [ "$fork" != "$(lsn $no_end)" ] || fork=
}

# The segment in which a timeline ends belongs to the next timeline (xlog.c, XLogInitNewTimeline).
wal_name() { # TIMELINES SEGMENT
  local id end
  while read -r id end _; do
    (((16#${end%/*} << 32 | 16#${end#*/}) < ($2 + 1) * segment_size)) || break
  done <<<"$1"
  printf %08X%08X%08X "$id" $(($2 * segment_size >> 32)) $(($2 * segment_size % (1 << 32) / segment_size))
}

# A preallocated segment has a different page address, or none (xlog_internal.h, XLogPageHeaderData).
has_segment() { # TIMELINES SEGMENT
  { [ "$(od -An -t u8 -j 8 -N 8 "$DATA/pg_wal/$(wal_name "$1" "$2")")" -eq $(($2 * segment_size)) ]; } 2>/dev/null
}

last_segment() {
  local last=$(($(checkpoint_lsn) / segment_size))
  while has_segment "$own_timelines" $((last + 1)); do last=$((last + 1)); done
  echo "$last"
}

# Prints a position within the last local WAL record. A standby may have acknowledged more than it has replayed.
wal_end() {
  local last record replayed=0/0
  [ -e "$DATA/backup_label" ] || replayed=$(control 'Minimum recovery ending location') # a copy has yet to reach it
  last=$(last_segment)
  record=$({ as_postgres env LC_ALL=C "$BIN/pg_waldump" "$DATA/pg_wal/$(wal_name "$own_timelines" "$last")" 2>/dev/null || true; } |
    grep -a '^rmgr: ' | tail -n 1 | sed -E 's/, prev .*//; s/.* lsn: //') || true
  # A copy that crashed before it was consistent has no backup_label, and still lacks the WAL up to that position.
  if [[ -z $fork && -n $record ]] && (($(lsn "$replayed") <= source_position)); then replayed=0/0; fi
  printf '%s\n' $((last * segment_size + 1)) $(($(lsn "${record:-0/0}") + record_header)) $(($(checkpoint_lsn) + record_header)) \
    "$(lsn "$replayed")" | sort -n | tail -n 1
}

# Checks for WAL that wal_end does not cover: that of a timeline which the standby has not begun to replay.
has_later_timeline() {
  local files=("$DATA"/pg_wal/0???????????????????????) name
  name=${files[-1]##*/}
  [[ $name =~ ^[0-9A-F]{24}$ ]] && ((16#${name:0:8} > $(own_timeline)))
}

# Copies the start of a segment from the source, or else from the archive, to $scratch/source-wal.
fetch_segment() { # SEGMENT BYTES
  local name file output present directory=$scratch/received
  name=$(wal_name "$their_timelines" "$1")
  remove "$directory" "$scratch/source-wal"
  as_postgres mkdir "$directory"
  # pg_receivewal starts after the last file in its directory. Without a slot, it never acknowledges a commit.
  as_postgres truncate -s "$segment_size" "$directory/$(wal_name "$((16#${name:0:8})) $no_end" $(($1 - 1)))"
  if output=$(as_client "$REPLICATION" env LC_ALL=C timeout --foreground 600 "$BIN/pg_receivewal" -w -d "$timeouts $upstream application_name=rejoin.sh" \
    -D "$directory" --no-loop --no-sync --endpos="$(format_lsn $(($1 * segment_size + $2 - 1)))" 2>&1); then
    for file in "$directory/$name"{,.partial}; do
      if [ -e "$file" ] && as_postgres ln "$file" "$scratch/source-wal"; then return; fi
    done
  fi
  # The source names a segment that it has removed. Any other error may be temporary, and must not cause a full copy.
  if [[ $output == *"$name has already been removed"* ]]; then present=f; else present=$(source_has_wal "$name"); fi
  if [[ -z $rebuild && ($present == t || (-z $present && $output != *'termination of replication stream'*"$name"*)) ]]; then
    fail "cannot copy the WAL file $name from $primary to $scratch: $(head -n 1 <<<"$output")."
  fi
  restore_segment "$name" "$scratch/source-wal"
}

# Puts the segment that fetch_segment has copied into pg_wal.
install_segment() { # FILE
  local new=$DATA/pg_wal/xlogtemp.0
  { as_postgres cp "$scratch/source-wal" "$new" && "${flush[@]}" "$new" && as_postgres mv "$new" "$DATA/pg_wal/$1"; } ||
    fail "cannot write $DATA/pg_wal/$1. Free disk space."
}

# Timelines do not prove a common history, because a server can be restarted from an older snapshot. This compares the
# WAL backwards from END, and sets diverged to the first difference, or to END. It fails unless it found equal WAL.
compare_wal() { # END
  local segment bytes offset own
  diverged=$1
  [ "$1" != "${proved_end-}" ] || return 0
  local compared=0
  for ((segment = (diverged - 1) / segment_size; segment > 0 && compared < 65536; segment--)); do
    bytes=$((diverged - segment * segment_size))
    [ "$bytes" -le "$segment_size" ] || bytes=$segment_size
    own=$DATA/pg_wal/$(wal_name "$own_timelines" "$segment")
    if ! has_segment "$own_timelines" "$segment"; then
      remove "$scratch/own-wal"
      restore_segment "${own##*/}" "$scratch/own-wal" || break
      own=$scratch/own-wal
    fi
    fetch_segment "$segment" "$bytes" || break
    if cmp -s -n "$bytes" "$scratch/source-wal" "$own"; then
      compared=$((compared + bytes))
      continue
    fi
    read -r offset _ < <(cmp -l -n "$bytes" "$scratch/source-wal" "$own" 2>/dev/null) || offset=1
    compared=$((offset - 1)) diverged=$((segment * segment_size + offset - 1))
  done
  [ "$compared" -gt 40 ] || return # the header of a segment is the same in every history
  [ "$diverged" != "$1" ] || proved_end=$1
}

# Checks that the WAL needed for recovery exists locally or on the primary. pg_rewind succeeds without it: it deletes
# most files that the primary has removed (parsexlog.c, findLastCheckpoint), and does nothing on a standby that is
# merely too far behind.
finds_wal() {
  local start segment file needed=''
  [ -z "$(configured restore_command)" ] || return 0
  read_control
  start=$(as_postgres sed -n 's/^START WAL LOCATION: \([^ ]*\).*/\1/p' "$DATA/backup_label" 2>/dev/null || true)
  start=$(lsn "${start:-$(control "Latest checkpoint's REDO location")}")
  for ((segment = start / segment_size; ; segment++)); do
    file=$(wal_name "$their_timelines" "$segment")
    has_segment "$their_timelines" "$segment" || break
    needed=$file
  done
  [ "${needed:0:8}" = "${file:0:8}" ] || needed=$file # the timeline changed, or there is no local WAL
  [ "$(source_has_wal "$needed")" != f ]
}

### Generated from src/main/rejoin/files.sh by assemble.sh
# Separates the database files, which a rejoin replaces, from the node's own files, which it never touches.
# A "place" is a directory with database files: the data directory, the WAL directory or a tablespace.

data_names='base|global|pg_(commit_ts|dynshmem|logical|multixact|notify|replslot|serial|snapshots|stat|subtrans|tblspc|twophase|xact)'
data_names+='|(backup_label|tablespace_map)(\.old)?|backup_manifest|recovery\.signal|postmaster\.pid|\.restored-by-rejoin'
data_names+=${EXTENSION_DATA:+|$EXTENSION_DATA}
wal_names='[0-9A-F]{24}(\.partial|\.[0-9A-F]{8}\.backup)?|[0-9A-F]{8}\.history|archive_status|summaries|RECOVERY(XLOG|HISTORY)|xlogtemp\.[0-9]+'
rewind_marker=0-interrupted-pg_rewind-of-
declare -A places=() # by the path that leads to each from the data directory: ".", "pg_wal" or "pg_tblspc/OID"

names_in() { # LINK
  case $1 in
    .) echo "$data_names$([ -n "${places[pg_wal]-}" ] || echo '|pg_wal')" ;;
    pg_wal) echo "$wal_names" ;;
    *) echo "PG_($version|$old_version)_[0-9]+" ;;
  esac
}

# Runs find on the top-level database files of a place, or of its staging directory.
database_entries() { # LINK DIRECTORY [EXPRESSION...]
  as_postgres env LC_ALL=C find "$2" -mindepth 1 -maxdepth 1 -regextype posix-extended -regex ".*/($(names_in "$1"))" "${@:3}"
}

# Runs find on everything below them, with relative paths. The periodic check does not enter the databases.
database_tree() { # LINK EXPRESSION...
  (cd "${places[$1]}" && as_postgres env LC_ALL=C find . -xdev -mindepth 1 ${periodic:+-maxdepth 2} -regextype posix-extended \
    ! -regex "\./($(names_in "$1"))(/.*)?" -prune -o \( "${@:2}" \))
}

# Checks for a data directory without database files, or with an interrupted base backup: pg_control is copied last.
# Only a requested rebuild fills it, because an unmounted volume looks the same.
is_new_host() {
  [ -n "$rebuild" ] && [ ! -e "$DATA/global/pg_control" ] || return
  grep -qsx 'LABEL: rejoin.sh' "$DATA/backup_label" && return
  ! compgen -G "$DATA/*/PG_VERSION" >/dev/null && ! compgen -G "$DATA/pg_wal/0*" >/dev/null &&
    [ -z "$(find "$DATA" -mindepth 1 -maxdepth 1 -regextype posix-extended -regex ".*/($data_names)" 2>&1)" ]
}

data_version() { sed "s/^$rewind_marker//" "$DATA/PG_VERSION" 2>/dev/null || true; }

# A half-replaced data directory can look like a cleanly stopped primary. PG_VERSION therefore carries a marker:
# PostgreSQL does not start with a wrong version.
mark_unusable() { is_marked || write_file "$DATA/PG_VERSION" "$rewind_marker$version"; }
mark_usable() { write_file "$DATA/PG_VERSION" "$version"; }
is_marked() { grep -qs "^$rewind_marker" "$DATA/PG_VERSION"; }

# Finds the local places, and those that the source has in addition.
find_places() {
  local link location
  old_version=$(data_version | tr -cd 0-9)
  places=([.]=$DATA) reused_location=''
  if is_there "$DATA/pg_wal"; then
    location=$DATA/pg_wal
  else
    location=${WAL_DIRECTORY:-$(readlink "$state.wal" || wal_directory_of_primary)}
  fi
  places[pg_wal]=$(readlink -m "${location:-$DATA/pg_wal}")
  tablespaces_known=yes
  tablespaces=$(source_tablespaces) || tablespaces_known=''
  while IFS='|' read -r link location; do
    [ -z "$link" ] || is_relocated "$link" || places[$link]=$(readlink -m "$location")
  done <<<"$tablespaces"
  for link in "$DATA"/pg_tblspc/*; do
    [ -L "$link" ] || continue
    location=$(readlink -m "$link") link=${link#"$DATA"/}
    if is_location_reused "$link" "$location"; then reused_location=$location; else places[$link]=$location; fi
  done
}

# Checks whether the source has dropped this tablespace and created another in the same directory.
is_location_reused() { [[ -z ${places[$1]-} && $(printf '\n%s\n.' "${places[@]}") == *$'\n'"$2"$'\n'* ]]; }

is_relocated() { # LINK
  case $1 in
    .) false ;;
    pg_wal) [[ $COPY_OPTIONS == *--waldir* ]] ;;
    *) [[ $COPY_OPTIONS =~ (^| )(-T|--tablespace-mapping) ]] ;;
  esac
}

# Remembered outside the data directory, for a rebuild after that is lost.
remember_wal_directory() {
  if [ -L "$DATA/pg_wal" ]; then
    as_postgres ln -sfn "$(readlink -m "$DATA/pg_wal")" "$state.wal"
  elif [ -d "$DATA/pg_wal" ]; then
    remove "$state.wal"
  fi
}

existing_parent() { if [ -e "$1" ]; then echo "$1"; else existing_parent "$(dirname "$1")"; fi; }

is_linked() { # PLACE
  local link
  for link in "$DATA" "$DATA/pg_wal" "$DATA"/pg_tblspc/*; do [ ! "$link" -ef "$1" ] || return 0; done
  return 1
}

# Prints a link, mount point or foreign directory that would be lost with the database files, or stop their replacement.
fixed_entry() { # LINK
  database_tree "$1" -type l ! -name pgsql_tmp ! -path './pg_tblspc/*' -printf '%P is a symbolic link\n' -o \
    -type d ! \( -writable -readable -executable \) -printf "%P is not writable for $owner\n" -prune
  findmnt -ln -o TARGET | PLACE=${places[$1]}/ awk 'index($0, ENVIRON["PLACE"]) == 1 { print substr($0, length(ENVIRON["PLACE"]) + 1) }' |
    sed -nE "/^($(names_in "$1"))(\/|$)/s/$/ is a mount point/p"
}

# Prints why the database files cannot be replaced, or nothing if they can.
why_not_replaceable() {
  local link place entry occupied=''
  for link in "${!places[@]}"; do
    place=${places[$link]}
    if [[ -L $DATA/$link && ! -d $place ]]; then
      echo "$place does not exist. Mount or create it"
    elif ! as_postgres test -w "$(existing_parent "$place")"; then
      echo "$owner cannot write to $place. Create it for that user"
    elif [ ! -d "$place" ]; then
      continue
    elif entry=$(fixed_entry "$link" | sed -n 1p); [ -n "$entry" ]; then
      echo "$place/$entry, so the database files cannot be replaced. Make it an ordinary file or directory of $owner, or move it"
    else
      # Without a link, nothing shows that the files are this server's.
      is_linked "$place" || [ -z "$(database_entries "$link" "$place")" ] || occupied+=" $place"
      continue
    fi
    return
  done
  [ -z "$occupied" ] || echo "the copy needs these directories, which are not empty:$occupied. Empty them, and rebuild again"
}

# Prints which disk is too small. MEASURE prints the kilobytes that a place needs.
missing_space() { # DESCRIPTION MEASURE
  local link place disk free
  local -A needed=() examples=() # by disk: several places may share one
  for link in "${!places[@]}"; do
    place=$(existing_parent "${places[$link]}")
    disk=$(stat -c %d "$place")
    examples[$disk]=${examples[$disk]:-$place}
    # Leftovers of an earlier run are deleted first.
    needed[$disk]=$((${needed[$disk]:-0} + $("$2" "$link") - $(kilobytes "${places[$link]}"{,/}.rejoin-{new,gone})))
  done
  for disk in "${!needed[@]}"; do
    free=$(($(df -k --output=avail "${examples[$disk]}" | tail -n 1)))
    [ "${needed[$disk]}" -gt "$free" ] || continue
    echo "$1 in ${examples[$disk]} needs $((needed[$disk] >> 10)) MB, but only $((free >> 10)) MB are free"
    return
  done
}

# WAL is not counted, because it accumulates while archiving fails.
copy_kilobytes() { # LINK
  { [[ $1 == pg_wal || ! -d ${places[$1]} ]] || database_tree "$1" -printf '%k\n'; } | awk '{ sum += $1 } END { printf "%.0f", sum }'
}

# pg_rewind adds what the files in source_files have grown by, before it deletes anything.
rewind_kilobytes() { # LINK
  {
    [ ! -d "${places[$1]}" ] || database_tree "$1" -type f -size +1000k -printf '-%s|%P\n'
    if [ "$1" = . ]; then sed -E '/[|]pg_(wal|tblspc)\//d'; else sed -n "s,|$1/,|,p"; fi <<<"$source_files"
  } | awk -F '|' '{ growth[$2] += $1 } END { for (file in growth) if (growth[file] > 0) sum += growth[file]; printf "%.0f", sum / 1024 }'
}

### Generated from src/main/rejoin/facts.sh by assemble.sh
# Examines both servers without changing them. choose_action describes the facts.

periodic='' # set by the host check, which must stay cheap on a large database

examine_source() {
  local reply position read_only names
  system='' timeline='' login_error='' fact[source]=unreachable
  if ! reply=$(as_upstream IDENTIFY_SYSTEM -c 'SHOW transaction_read_only' -c 'SHOW synchronous_standby_names' 2>&1); then
    login_error=$(first_error "$reply")
    return
  fi
  reply=$(sed -nE '/^[0-9]+ [0-9]+ /,$p' <<<"$reply") # without the warnings of the login
  { read -r system timeline position _; read -r read_only; read -r names || true; } <<<"$reply"
  source_position=$(lsn "$position")
  fact[source]=primary
  if [ "$read_only" = on ]; then fact[source]=standby; elif is_fence "$names"; then fact[source]=fenced; fi
}

set_data() { fact[data]=$1 fact[data_detail]=${2:+$DATA $2}; }

examine_data() {
  local own
  own=$(data_version)
  as_postgres "$BIN/pg_controldata" -V >/dev/null || fail "cannot run the programs in $BIN. Set BIN in $settings."
  if is_marked && [ -e "$state/.install" ]; then
    set_data installing
  elif is_new_host; then
    set_data empty 'is empty'
  elif [[ $own =~ ^[0-9]+$ && $own != "$version" ]]; then
    set_data damaged "belongs to PostgreSQL $own"
    [[ $own -lt $version && -e $DATA/standby.signal ]] || set_data foreign "belongs to PostgreSQL $own, but $primary runs $version"
  elif [ "$own" != "$version" ] || ! read_control || [[ $controlled == *'CRC checksum does not match'* ]]; then
    set_data damaged 'is damaged'
  elif own=$(control 'Database system identifier') && [ "$own" != "${system:-$own}" ]; then
    set_data empty 'holds a newly initialized database cluster'
    # Objects that initdb creates have numbers below 16384 (transam.h, FirstNormalObjectId).
    [ -z "$(find -H "$DATA"/{base,pg_tblspc} -printf '%f\n' | awk '$0 + 0 >= 16384')" ] ||
      set_data foreign "has system identifier '$own', but $primary has '$system'"
  elif [ ! -e "$config" ] || [ ! -d "$DATA/pg_wal" ]; then
    set_data damaged 'is incomplete'
  elif is_unfinished_restore; then
    set_data restoring 'holds an unfinished restore'
  else
    set_data usable
  fi
  if is data usable && is_marked && [[ -e $state/.rewind && -z $rebuild ]]; then
    set_data rewinding 'is partly rewound to another history'
  elif is data 'usable|damaged|restoring' && is_marked; then
    set_data broken 'is unusable after an interrupted pg_rewind or copy'
  fi
}

# The control file of a copy shows the state of its source until the first start.
is_unstarted_copy() { [[ -e $DATA/backup_label && -e $DATA/standby.signal ]]; }

examine_role() {
  fact[role]=standby fact[writable]='' fact[later_timeline]=''
  case ${fact[data]} in
    damaged) [ -e "$DATA/standby.signal" ] || fact[role]=primary ;;
    usable | rewinding)
      is_standby || is_unstarted_copy || fact[role]=primary
      if ((${timeline:-0} > $(own_timeline))); then fact[later_timeline]=source; fi
      if [ -n "$timeline" ] && ((timeline < $(own_timeline))); then fact[later_timeline]=target; fi
      ;;
  esac
  if is role primary && is_running && { is request stop-first || ! is_fence "$(configured synchronous_standby_names)"; }; then
    fact[writable]=yes
  fi
}

# Prints why no action can succeed, or nothing.
why_unready() {
  local error wanted
  if [ "$owner" = root ]; then
    echo "$DATA must belong to the user that runs PostgreSQL"
  elif ! as_postgres test -w "$home"; then
    echo "$owner cannot write to its home directory '$home'"
  elif [ -n "$rebuild" ] && wanted=$(primary_version) && [[ $("$BIN/postgres" -V) != *") $wanted"[!0-9]* ]]; then
    echo "$primary runs PostgreSQL $wanted, but $BIN has another version. Install it, and set BIN or CLUSTER in $settings"
  elif [[ $SAVE_DIRECTORY/ == "$DATA"/* ]]; then
    echo "SAVE_DIRECTORY in $settings must be outside the data directory"
  elif [ -e "$config" ] && ! error=$(as_postgres "$BIN/postgres" -D "$DATA" -c "config_file=$config" -C port 2>&1); then
    error=${error%%$'\n'*}
    echo "PostgreSQL cannot read $config: ${error#*:  }"
  elif is source primary; then
    why_stray_timeline "$timeline" "$(lsn $no_end)"
  fi
}

examine_servers() {
  examine_source
  examine_data
  examine_role
  if is source unreachable; then fact[obstacle]=$(connection_error); else fact[obstacle]=$(why_unready); fi
}

set_conflict() { fact[history]=conflict fact[history_detail]=$1; }
set_early_divergence() { set_conflict "$DATA diverged at $(format_lsn "$diverged") without a timeline fork, which pg_rewind cannot detect"; }

set_not_comparable() {
  require_absent_from_archive "$requested_file"
  set_conflict 'one of the servers lacks WAL from before the timeline fork, so their histories cannot be compared'
}

# Two servers share a timeline ID if both were promoted, or if one started without standby.signal. pg_rewind compares
# only the IDs and does nothing (pg_rewind.c, main).
set_timeline_conflict() { set_conflict "$DATA and $primary have different histories for timeline $timeline, which pg_rewind cannot detect"; }

shutdown_position() { control 'Database cluster state' && control 'Latest checkpoint location' && control 'Time of latest checkpoint'; }
was_stopped_for_switchover() { [ "$(cat "$state.stopped" 2>/dev/null)" = "$(shutdown_position)" ]; }

examine_primary_history() {
  local end=$(($(checkpoint_lsn) + record_header)) comparable=yes
  if [ -z "$fork" ]; then set_timeline_conflict; return; fi
  if is_shut_down && ((end <= fork && end <= source_position)); then
    fact[history]=behind
    if was_stopped_for_switchover && [ -z "$rebuild" ] && finds_wal; then return; fi
    if compare_wal "$end" && [ "$diverged" = "$end" ]; then fact[history]=contained diverged=$fork; return; fi
  fi
  end=$((($(last_segment) + 1) * segment_size))
  end=$((end < fork ? end : fork))
  compare_wal $((end < source_position ? end : source_position)) || comparable=''
  if [ "$timeline" = "$(own_timeline)" ]; then
    set_timeline_conflict
  elif [ "$diverged" != "$fork" ]; then
    set_early_divergence
  elif [ -z "$comparable" ]; then
    set_not_comparable
  else
    fact[history]=diverged
  fi
}

examine_standby_history() {
  local end common position comparable=yes
  end=$(wal_end)
  read -r _ _ position _ < <(identify) || fail "$(connection_error)." # after the local end, which may be advancing
  position=$(lsn "$position")
  common=$((${fork:-position} < position ? ${fork:-position} : position))
  common=$((end < common ? end : common))
  compare_wal "$common" || comparable=''
  if [ "$diverged" != "$common" ]; then
    set_early_divergence
  elif [ "$end" = "$common" ] && { [ -z "$fork" ] || (($(own_timeline) < timeline)); }; then
    fact[history]=behind diverged=${fork:-$end}
    if [ -n "$comparable" ] && ! has_later_timeline; then fact[history]=contained; fi
  elif [ "$common" != "$fork" ]; then
    fact[history]=ahead
  elif [ "$timeline" = "$(own_timeline)" ]; then
    set_timeline_conflict
  elif (($(own_timeline) < timeline && $(lsn "$(control 'Minimum recovery ending location')") <= fork && $(checkpoint_lsn) < fork)); then
    fact[history]=behind # it has received WAL beyond the fork, but not replayed it
  elif [ -z "$comparable" ]; then
    set_not_comparable
  else
    fact[history]=diverged
  fi
}

examine_history() {
  fact[history]='' fact[wal_removed]='' fork=''
  is data 'usable|restoring|rewinding' || return 0
  find_fork || fail "cannot read the timeline history of $primary."
  diverged=$fork
  if is data rewinding && [ "$fork" != "$(cat "$state/.rewind")" ]; then
    fact[history]=conflict
  elif is_unstarted_copy && is data restoring; then
    fact[history]=behind
  elif is_unstarted_copy && [ -n "$fork" ]; then # pg_rewind would run crash recovery on it as a primary
    set_conflict "$DATA is a copy of an earlier primary"
  elif is_unstarted_copy || is_standby; then
    examine_standby_history
  else
    examine_primary_history
  fi
  [[ ! ${fact[history]} =~ ^(contained|behind)$ ]] || finds_wal || fact[wal_removed]=yes
}

logs_hints() {
  [ "$(control 'Data page checksum version')" != 0 ] && return
  if [ -n "$periodic" ]; then [ "$(configured wal_log_hints)" = on ]; else [ "$(control 'wal_log_hints setting')" = on ]; fi
}

# Finds what would stop a rewind or a copy halfway.
examine_files() {
  local error unreadable='could not open (file|directory) "(\./)?([^/"]+)".*Permission denied'
  find_places
  fact[file_obstacle]=$(why_not_replaceable) fact[rewind_obstacle]='' fact[rewind_delay]='' fact[copy_obstacle]='' fact[space_obstacle]=''
  [ -z "${fact[file_obstacle]}" ] || return 0
  [ -n "$periodic" ] || fact[space_obstacle]=$(missing_space 'a base backup' copy_kilobytes)
  if [ -z "$REWIND" ]; then
    fact[rewind_obstacle]='REWIND is empty'
  elif ! source_files=$(list_source_files 2>&1); then
    error=$(first_error "$source_files")
    fact[rewind_delay]="pg_rewind cannot read the files of $primary: $error"
    # pg_basebackup skips some subdirectories and links, so only this case is certain.
    if [[ -z $RESTORE && $error =~ $unreadable ]]; then
      fact[copy_obstacle]="the server on $primary cannot read ${BASH_REMATCH[3]} in its data directory. Move it, or change its owner"
    fi
  elif [ -z "$tablespaces_known" ]; then
    fact[rewind_delay]="the query for the tablespaces of $primary failed"
  elif [ -n "$reused_location" ]; then
    fact[rewind_obstacle]="$primary has another tablespace in $reused_location"
  else
    fact[rewind_delay]=$(missing_space 'a rewind' rewind_kilobytes)
  fi
  if ! has rewind_obstacle && is data usable && ! logs_hints; then
    fact[rewind_obstacle]='pg_rewind needs wal_log_hints or data checksums'
  fi
}

# Chooses the action. Each examination costs more than the previous one, and runs only if it can change the choice.
plan_rejoin() {
  choose_action
  [[ ! $action =~ ^(refuse|resume|stop)$ ]] || return 0
  if [ -z "$periodic" ]; then examine_history; fi
  choose_action
  [[ $action =~ ^(rewind|copy)$ && -z ${fact[file_obstacle]+examined} ]] || return 0
  examine_files
  choose_action
}

### Generated from src/main/rejoin/choice.sh by assemble.sh
# Chooses what to do from the facts alone. A fact that is not set is false, or not known yet.
#
#   request          rejoin | rebuild | stop-first (the server could not be fenced)
#   source           primary | fenced | standby | unreachable
#   data             usable | empty | damaged | foreign; left by an interruption: installing | rewinding | broken | restoring
#   role             primary | standby
#   writable         the local server runs as a primary without the fence
#   later_timeline   source | target
#   history          contained: the source is proved to have all local WAL
#                    behind:    the server can follow as it is, but that proof is missing
#                    diverged:  both have the same WAL up to a timeline fork
#                    ahead:     a standby has more WAL than the source has written
#                    conflict:  they differ in a way that pg_rewind cannot handle
#   wal_removed      the source lacks WAL that the server needs
#   saved            all diverged WAL is saved
#   *obstacle        why no action, no replacement of files, no rewind or no copy is possible, or why a copy does not fit
#   rewind_delay     why a rewind fails now, without a proof that it is impossible
declare -A fact=()
retry_advice='The rewind can be retried. If the cause lasts, fix it or rebuild the node'

is() { [[ ${fact[$1]-} =~ ^($2)$ ]]; }
has() { [ -n "${fact[$1]-}" ]; }
choose() { action=$1 reason=$2; }

# Only missing or invalid WAL or data, or a missing capability, justifies a copy. Any other error may pass.
proves_rewind_impossible() { # OUTPUT
  grep -qE -f <(printf '%s\n' \
    '^pg_rewind: \w+: could not (open file ".*/pg_wal/[^"]*": No such file|restore file|find common ancestor)' \
    '^pg_rewind: \w+: could not (read|find previous) WAL record at [0-9A-F/]+: ' \
    '^pg_rewind: \w+: could not read file ".*/pg_wal/[^"]*": read [0-9]+ of' \
    '^pg_rewind: \w+: (end pointer|unexpected page modification|WAL record modifies a relation|file .* is of different type)' \
    '^pg_rewind: \w+: (target server needs to use|"?full_page_writes"? must be enabled)' \
    '(FATAL|PANIC): .*(could not locate .* checkpoint record|could not find redo location|invalid page|WAL ends before)' \
    '^cp: cannot create hard link .*(not permitted|not supported|not implemented|cross-device link)') <<<"$1"
}

# Sets action (refuse, wait, stop, resume, follow, rewind or copy) and its reason. Sets old_data to what a copy replaces:
# useless, redundant, saved, or unique if it may be the only copy of some rows.
choose_action() {
  local why_copy=''
  if is data 'empty|broken|rewinding' || { is data restoring && is history 'contained|behind'; }; then
    old_data=useless
  elif is history contained; then
    old_data=redundant
  elif is history diverged && is role primary && has saved; then
    old_data=saved
  else
    old_data=unique
  fi

  if ! is data usable && ! { is data rewinding && is history diverged; }; then
    why_copy=${fact[data_detail]:-the data is unusable}
  elif is request rebuild; then
    why_copy='a rebuild was requested'
  elif is history conflict; then
    why_copy=${fact[history_detail]:-the histories conflict}
  elif has wal_removed; then
    why_copy='the source has removed WAL that this server needs'
  elif is history diverged; then
    why_copy=${fact[rewind_obstacle]-}
  fi

  if is data foreign; then
    choose refuse "$why_copy. To discard its data, stop the server, empty the directory and rebuild the node"
  elif is source 'standby|fenced' && { is role primary || is history 'diverged|ahead|conflict'; }; then
    choose refuse 'the source is a standby or a fenced primary, and may lack data that this server has. Name the current primary'
  elif is request stop-first && has writable && ! is later_timeline target; then
    choose stop 'the server could not be fenced'
  elif has obstacle; then
    choose refuse "${fact[obstacle]}"
  elif has writable && ! is later_timeline source; then
    choose refuse 'this server accepts writes, and the source has not replaced it. To give up its data, stop it first'
  elif is data installing; then
    choose resume 'an earlier run was interrupted while it replaced the database files'
  elif is data 'empty|damaged' && ! is request rebuild; then
    choose refuse "$why_copy. Rebuild the node"
  elif is history ahead && ! is request rebuild; then
    choose refuse 'this standby has WAL that the source lacks. If the source has the right data, rebuild the node'
  elif [ -z "$why_copy" ] && ! is history diverged; then
    choose follow 'the server has not diverged, and needs no rewind'
  elif has file_obstacle; then
    choose refuse "${fact[file_obstacle]}"
  elif [ -z "$why_copy" ] && ! has rewind_delay; then
    choose rewind 'the server has diverged from the source'
  elif has copy_obstacle; then
    choose refuse "${fact[copy_obstacle]}"
  elif [ -z "$why_copy" ]; then
    choose wait "${fact[rewind_delay]}. $retry_advice"
  elif has space_obstacle && ! is data 'broken|rewinding'; then
    choose refuse "${fact[space_obstacle]}, and $why_copy. Free disk space, or stop the server, empty its data directory and rebuild it"
  else
    choose copy "$why_copy"
  fi
}

### Generated from src/main/rejoin/archive.sh by assemble.sh
# Reads from the WAL archive, and adds what a former primary has not archived.

# Runs archive_command or restore_command as the server does: in the data directory (manual, 25.3.1).
run_wal_command() { # COMMAND FILE PATH SECONDS
  local rest=$1 command="" left=$4
  [ -n "$rest" ] && [ "$left" -gt 0 ] || return
  while [[ $rest == *%?* ]]; do
    command+=${rest%%%*} rest=${rest#*%}
    case $rest in
      p*) command+=$3 ;;
      f*) command+=$2 ;;
      %*) command+=% ;;
      *) command+=%${rest:0:1} ;;
    esac
    rest=${rest:1}
  done
  (cd "$DATA" && as_postgres timeout -k 5 "$left" sh -c "$command$rest") </dev/null 9<&-
}

requested_file='' # the last file that restore_segment was asked for

restore_segment() { # FILE PATH [SECONDS]
  requested_file=$1
  run_wal_command "$(configured restore_command)" "$1" "$2" "${3:-$ARCHIVE_SECONDS}" >/dev/null 2>&1 && [ -s "$2" ]
}

# Prints files that the archive should have.
archived_files() {
  as_rewind 'select last_archived_wal from pg_stat_archiver' 2>/dev/null || true
  printf '%08X.history\n' "$timeline"
  find "$DATA/pg_wal/archive_status" -name '*.done' -printf '%f\n' | sort | sed -n '1s/.done$//p'
}

# Ends the script unless a file that the rewind needs is proved to be lost. restore_command reports a missing file like
# an outage, so it must deliver another file before and after it fails on this one.
require_absent_from_archive() { # FILE
  local other status=0 path=$scratch/probe
  [[ -n $1 && -z $rebuild && -n $REWIND && -n $(configured restore_command) ]] && logs_hints || return 0
  for other in $(archived_files); do
    remove "$path"-*
    restore_segment "$other" "$path-before" || continue
    restore_segment "$1" "$path-needed" || status=$?
    # Higher exit codes mean a timeout or a signal. A partial file means that the transfer failed.
    if ((status > 0 && status < 124)) && [ ! -s "$path-needed" ] && restore_segment "$other" "$path-after"; then return; fi
    break
  done
  fail "restore_command failed for the WAL file $1, which the archive may have. $retry_advice."
}

# A standby starts on the newest timeline in the archive, and fails if that does not contain its own position. Prints
# that cause, or nothing.
why_stray_timeline() { # TIMELINE POSITION
  local newest=$1 end
  while restore_segment "$(printf %08X.history $((newest + 1)))" "$scratch/history-$((newest + 1))" 5 &&
    ((newest < $1 + 100)); do newest=$((newest + 1)); done
  [ "$newest" != "$1" ] || return 0
  end=$(awk -v id="$1" '$1 == id { print $2 }' "$scratch/history-$newest")
  (($(lsn "${end:-0/0}") >= $2)) || echo "the WAL archive holds timeline $newest, so a standby on timeline $1 would not start. \
If a restore test left it there, move the files $(printf %08X "$newest")* out of the archive and out of pg_wal on every node"
}

# Prints the completed, unarchived WAL files from before the divergence. The new primary streamed them and never
# archives them (walreceiver.c, XLogWalRcvClose). Both pg_rewind and a base backup remove them here.
not_archived() {
  local parent theirs own_parent own end file size diverged
  diverged=$(lsn "$(cat "$saved_link/diverged-at" 2>/dev/null || echo $no_end)") # may precede the fork
  size=$(control 'Bytes per WAL segment')
  while read -r parent theirs _ <&3 && read -r own_parent own _ <&4 && [ "$parent" = "$own_parent" ]; do
    end=$(lsn "$theirs")
    [ "$end" -le "$(lsn "$own")" ] || end=$(lsn "$own")
    [ "$end" -le "$diverged" ] || end=$diverged
    for file in "$DATA/pg_wal/archive_status/$(printf %08X "$parent")"*.ready; do
      file=$(basename "$file" .ready)
      # The glob matched nothing, or a crash left an orphan status file (pgarch.c, pgarch_ArchiverCopyLoop).
      is_there "$DATA/pg_wal/$file" || continue
      case $file in
        *.history) echo "$file" ;;
        *) [ $(((16#${file:8:8} << 32) + (16#${file:16:8} + 1) * size)) -gt "$end" ] || echo "$file" ;;
      esac
    done
    [ "$theirs" = "$own" ] || break
  done 3<<<"${their_timelines%"$timeline $no_end"}" 4<<<"$own_timelines"
}

# The new primary may have archived the file already, and archive_command may refuse a duplicate.
is_in_archive() { # FILE SECONDS
  remove "$scratch/archived"
  restore_segment "$1" "$scratch/archived" "$2" && cmp -s "$scratch/archived" "$DATA/pg_wal/$1"
}

# Archives the remaining WAL. Without it, earlier backups cannot be recovered past the failover.
archive_rest() {
  local file files archive_command archive_until=$((SECONDS + ARCHIVE_SECONDS)) aside=$home/not-archived-$system failed=0
  [[ $(configured archive_mode) =~ ^(on|always)$ ]] || return 0
  archive_command=$(configured archive_command)
  [ -z "$(configured archive_library)" ] || archive_command= # a library needs a running server
  read_control
  mapfile -t files < <(not_archived)
  for file in ${files[@]+"${files[@]}"}; do
    if run_wal_command "$archive_command" "$file" "pg_wal/$file" $((archive_until - SECONDS)) ||
      is_in_archive "$file" $((archive_until - SECONDS)); then
      as_postgres mv "$DATA/pg_wal/archive_status/$file".{ready,done}
      continue
    fi
    as_postgres mkdir -p -m 700 "$aside"
    if ! as_postgres cp --reflink=auto "$DATA/pg_wal/$file" "$aside/$file.new" || ! as_postgres mv "$aside/$file"{.new,}; then
      as_postgres rm -f "$aside/$file.new"
      fail "cannot archive $DATA/pg_wal/$file or copy it to $aside. Free disk space, fix \
archive_command, or discard the file by deleting its .ready file in pg_wal/archive_status."
    fi
    failed=$((failed + 1))
  done
  [ ${#files[@]} = "$failed" ] || say "archived $((${#files[@]} - failed)) remaining WAL files"
  [ "$failed" = 0 ] || say "could not archive $failed WAL files. Unless the new primary has archived them, they are missing from the archive. They were saved in $aside"
  [ "$failed" != 0 ] || confirm_archive
}

# Records that this former primary has left no gap in the archive. Failover Dashboard reads the line from the output.
confirm_archive() {
  local file end
  if is_standby || [ -z "$fork" ]; then return; fi
  end=$(lsn "$(cat "$saved_link/diverged-at" 2>/dev/null || format_lsn "$fork")")
  for file in "$DATA/pg_wal/$(printf %08X "$(own_timeline)")"*; do
    file=${file##*/}
    [[ $file =~ ^[0-9A-F]{24}$ ]] || continue
    (((16#${file:8:8} << 32) + (16#${file:16:8} + 1) * segment_size <= end)) || break
    [ -e "$DATA/pg_wal/archive_status/$file.done" ] || return 0 # a power failure can lose a .ready file
  done
  say "the WAL segments of timeline $(own_timeline) before $(format_lsn "$end") are archived" | as_postgres tee "$state/.archived" >/dev/null
}

### Generated from src/main/rejoin/abandoned.sh by assemble.sh
# Keeps abandoned WAL, which is not part of the source's history, out of the archive and out of recovery.

paused_archiver=''

# Marks the abandoned files as archived. One without a status file needs that too, because a later checkpoint would
# queue it (xlogarchive.c, XLogArchiveCheckDone).
withhold_abandoned_wal() {
  local file id end own=0 status=$DATA/pg_wal/archive_status ends=()
  while read -r id end _; do ends[id]=$(lsn "$end"); done <<<"$their_timelines"
  if is history 'diverged|conflict|ahead' && [ -n "$diverged" ]; then own=$(own_timeline); fi
  for file in "$DATA"/pg_wal/0*; do
    file=${file##*/}
    [[ $file =~ ^[0-9A-F]{8}([0-9A-F]{16}|\.history)$ && (-e $status/$file.ready || ! -e $status/$file.done) ]] || continue
    id=$((16#${file:0:8}))
    if [[ $file == *.history ]]; then
      ((id > common_timeline && id <= own)) || continue
    else
      end=$(((16#${file:8:8} << 32) + (16#${file:16:8} + 1) * segment_size))
      ((id < timeline && end > ${ends[id]:-0} || id <= own && end > ${diverged:-0})) || continue
      has_segment "$id $no_end" $((end / segment_size - 1)) || continue
    fi
    as_postgres touch "$status/$file.done" && remove "$status/$file.ready" || return
  done
}

# A shutdown completes the current segment and archives it (xlog.c, ShutdownXLOG). Pausing the archiver, unlike turning
# it off, lets it archive the valid WAL afterward. Only it can do that with archive_library.
pause_archiver() {
  local process
  for process in $(server_children); do
    grep -qsaE '^postgres: (.*: )?archiver( +(archiving|last was|failed on) [^ ]+)? *$' -z "/proc/$process/cmdline" || continue
    # If this script is killed, the watchdog ends a shutdown that would otherwise wait forever.
    # shellcheck disable=SC2016 # the inner shell expands these
    setsid bash -c 'while sleep 1 && grep -qs "^State:.T" "/proc/$2/status"; do
        ! grep -qs "^State:.[^Z]" "/proc/$1/status" || continue
        ! grep -qs ^stopping "$4" || kill -QUIT "$3" "$2"
        kill -CONT "$2"
      done' rejoin-watchdog $$ "$process" "$(postmaster_pid)" "$DATA/postmaster.pid" </dev/null >/dev/null 2>&1 9<&- &
    disown
    if kill -STOP "$process"; then paused_archiver=$process; fi
  done
}

resume_archiver() {
  [ -z "$paused_archiver" ] || kill -CONT "$paused_archiver" 2>/dev/null || true
  paused_archiver=''
}

# Fails if it is unknown which WAL is abandoned. A switchover and an unfenced server stop before any examination.
withhold_after_shutdown() {
  if ! has history; then
    examine_source
    ! is source unreachable && find_fork || return
    if [[ $required == *-stop ]]; then
      diverged=$fork
      [ -n "$fork" ] || { ((source_position > $(checkpoint_lsn))); return; }
    else
      examine_history
    fi
  fi
  [ -n "${diverged-}" ] && withhold_abandoned_wal
}

# Resumes the archiver after the shutdown checkpoint, once only valid WAL is queued. Fails if that cannot happen.
release_archiver() {
  local processes
  [ -n "$paused_archiver" ] && read_control && is_shut_down || return 0
  processes=$(server_processes)
  if (withhold_after_shutdown) 2>/dev/null; then resume_archiver; else [[ $processes == *walsender* ]]; fi
}

# Without the first segment of a new timeline, recovery reads the old timeline's from pg_wal or the archive, and replays
# it past the fork (xlogrecovery.c, XLogFileReadAnyTLI). This installs the files for each fork that lies ahead.
prepare_timeline_switches() {
  local own id end file history
  own=$(own_timeline)
  while read -r id end _ <&3; do
    ((id >= own && id < timeline)) || continue
    end=$(lsn "$end")
    ! has_segment "$their_timelines" $((end / segment_size)) || continue
    fetch_segment $((end / segment_size)) $((end % segment_size + 1)) || continue
    install_segment "$(wal_name "$their_timelines" $((end / segment_size)))"
  done 3<<<"$their_timelines"
  for ((id = own + 1; id <= timeline; id++)); do
    file=$(printf %08X.history "$id")
    [ ! -e "$DATA/pg_wal/$file" ] || continue
    if history=$(timeline=$id primary_history); then
      write_file "$DATA/pg_wal/$file" "$history"
      [ "$(configured archive_mode)" != always ] || as_postgres touch "$DATA/pg_wal/archive_status/$file.ready"
    elif grep -q "^$id\s" <<<"$their_timelines"; then
      fail "cannot read the timeline history of $primary."
    fi
  done
}

### Generated from src/main/rejoin/save.sh by assemble.sh
# Saves the diverged WAL, the control data and the server log.

save_failed() {
  as_postgres rm -rf "$saving" || true
  fail "cannot save $1 in $SAVE_DIRECTORY. Free disk space, or set SAVE_DIRECTORY in $settings to another directory that \
$owner can write to. Nothing was rewound."
}

# Fails if the segment no longer exists.
save_segment() {
  local file
  file=$(wal_name "$own_timelines" "$1")
  if has_segment "$own_timelines" "$1"; then
    as_postgres cp --reflink=auto "$DATA/pg_wal/$file" "$saving/wal" || save_failed "the WAL file $file"
  else
    restore_segment "$file" "$saving/wal/$file" || { as_postgres rm -f "$saving/wal/$file"; return 1; }
  fi
}

# The logs stay in place, but may be rotated before the incident is reviewed.
save_logs() {
  local file newest=''
  [ "$(configured logging_collector)" != on ] ||
    newest=$(cd "$DATA" && as_postgres find "$(realpath -m -- "$(configured log_directory)")" -maxdepth 1 -type f -printf '%T@ %p\n' |
      sort -n | tail -n 3 | cut -d ' ' -f 2-)
  while IFS= read -r file; do
    if [ ! -f "$file" ] || ! as_postgres test -r "$file"; then continue; fi
    as_postgres tail -c 16M "$file" | as_postgres tee "$saving/log/${file##*/}" >/dev/null || return
  done < <(printf '%s\n' "$newest" "$debian_log" "$DATA"/{*.log,logfile})
}

# Deletes only WAL without commits. This host cannot know whether a user has reviewed the others.
expire_saved() {
  [ ! -d "$SAVE_DIRECTORY" ] ||
    as_postgres find "$SAVE_DIRECTORY" -mindepth 1 -maxdepth 1 -name 'diverged-*Z-*' -mmin "+$((SAVE_DAYS * 1440))" \
      -exec grep -qs '^{"type":"totals","transactions":0,' {}/report.jsonl \; \
      ! -exec grep -q '^{"type":"gap"' {}/report.jsonl \; -exec rm -rf {} +
}

# Saves what pg_rewind would destroy, and links it as $saved_link. Its file no-rewind says why that is incomplete.
save_diverged() {
  local first last no_rewind='' saving=$SAVE_DIRECTORY/incomplete-${state##*-} saved
  last=$(last_segment)
  [ "$diverged" -le $(((last + 1) * segment_size)) ] || return 0 # it is merely behind
  expire_saved || say "warning: cannot delete expired data in $SAVE_DIRECTORY"
  { as_postgres rm -rf "$saving" && as_postgres mkdir -p -m 700 "$saving"{,/wal,/log,/work}; } || save_failed 'the diverged WAL'
  # Transactions that committed after the fork may have begun before it.
  for ((first = last + 1; first > 1 && first * segment_size > diverged - (64 << 20); first--)); do
    save_segment $((first - 1)) || break
  done
  if ((first * segment_size > diverged)); then
    [ "$action" = copy ] || require_absent_from_archive "$requested_file"
    no_rewind="$DATA lacks WAL that it wrote after the timeline fork"
  fi
  {
    as_postgres cp "$DATA/global/pg_control" "$saving" && as_postgres tee "$saving/pg_controldata.txt" <<<"$controlled" >/dev/null &&
      as_postgres find "$DATA/pg_wal/" -maxdepth 1 -name '*.history' -exec cp -t "$saving/wal" {} + &&
      format_lsn "$diverged" | as_postgres tee "$saving/diverged-at" >/dev/null &&
      { [ -z "$no_rewind" ] || as_postgres tee "$saving/no-rewind" <<<"$no_rewind" >/dev/null; }
  } || save_failed 'the control data'
  save_logs || save_failed 'the server log'
  saved=$SAVE_DIRECTORY/diverged-$(date -u +%Y%m%dT%H%M%SZ)-$$
  write_report | as_postgres tee "$saving/report.jsonl" >/dev/null || save_failed 'the report'
  {
    as_postgres rm -rf "$saving/work" && find "$saving" -exec "${flush[@]}" {} + && as_postgres mv "$saving" "$saved" && "${flush[@]}" "$SAVE_DIRECTORY"
  } || save_failed 'the diverged WAL'
  as_postgres ln -sfn "$saved" "$saved_link"
}

# Failover Dashboard reads the report from the output. Older versions copy the first 2000 bytes of the output into an
# event that viewers can read, so padding comes first.
send_report() {
  say "saved the diverged WAL, control data and server log in $(readlink "$saved_link") \
($(($(kilobytes "$saved_link/") >> 10)) MB, kept for at least $SAVE_DAYS days; with lost commits, until you delete it)"
  [ ! -t 1 ] || return 0
  exec 2>&1 # ssh could otherwise mix later errors into these lines
  printf 'rejoin-report: %2000s\n' ''
  as_postgres env LC_ALL=C sed 's/^/rejoin-report: /' "$saved_link/report.jsonl"
}

### Generated from src/main/rejoin/report.sh by assemble.sh
# Lists the lost transactions and their rows, from the saved WAL and the stopped server.

# Runs an awk program on the saved WAL. For each record it sets xid, at (the LSN), type and, for a change of table rows,
# file (tablespace/database/filenode), block and count. pg_waldump always ends with an error at the end of the WAL.
scan_wal() { # PROGRAM
  # shellcheck disable=SC2016 # awk expands these
  { as_postgres env TZ=UTC LC_ALL=C "$BIN/pg_waldump" -p "$saving/work" -t "$(own_timeline)" -s "$(format_lsn $((first * segment_size)))" \
    -e "$(format_lsn $(((last + 1) * segment_size)))" 2>/dev/null || true; } |
    LC_ALL=C sed '/^rmgr: LogicalMessage/s/; payload (.*//' | # mawk needs minutes to read a line of many megabytes
    (cd "$saving/work" && as_postgres env LC_ALL=C awk -v diverged="$(format_lsn "$diverged")" -v row_limit="$REPORT_ROWS" '
      function found(pattern) { return match($0, pattern) ? substr($0, RSTART, RLENGTH) : "" }
      function digits(text) { gsub(/[^0-9]/, "", text); return text }
      function sortable(lsn, half) { split(lsn, half, "/"); sub(/^0+/, "", half[1]); sub(/^0+/, "", half[2]); return sprintf("x%8s%8s", half[1], half[2]) }
      !/^rmgr: (Heap|Storage|Transaction|LogicalMessage|XLOG)/ { next }
      {
        if (split(found("tx: +[0-9]+, lsn: [0-9A-F]+/[0-9A-F]+, prev [0-9A-F/]+, desc: [A-Z_]+"), word, /,? +/) != 8) next
        xid = word[2]; at = word[4]; type = word[8]; file = ""
        if (type ~ /^((MULTI_)?INSERT|(HOT_)?UPDATE|DELETE)$/) {
          split(found("#0: rel [0-9]+/[0-9]+/[0-9]+ blk [0-9]+"), word, " "); file = word[3]; block = word[5]
          count = type == "MULTI_INSERT" ? digits(found("[0-9]+ tuples|ntuples: [0-9]+")) : 1
        }
      }'"$1")
}

# Writes every commit after the divergence to transactions.jsonl, and prints the first 10,000 (at most 4 MB) and the
# totals. Only open transactions are held in memory. Probes and ANALYZE (pg_statistic, its TOAST table) are left out.
list_transactions() {
  # shellcheck disable=SC2016 # awk expands these
  scan_wal '
    function add(id, name, kind, rows) {
      if (!((id, name) in touched)) { touched[id, name]; files[id] = files[id] " " name }
      counts[id, name, kind] += rows
    }
    # Moves the counts of a transaction to another one, or returns them as JSON.
    function take(id, into, names, n, i, kind, json) {
      n = split(files[id], names, " ")
      for (i = 1; i <= n; i++) {
        json = json sprintf("%s{\"file\":\"%s\",\"inserts\":%.0f,\"updates\":%.0f,\"deletes\":%.0f}", i > 1 ? "," : "", names[i],
          counts[id, names[i], 1], counts[id, names[i], 2], counts[id, names[i], 3])
        for (kind = 1; kind <= 3; kind++) {
          if (into != "") add(into, names[i], kind, counts[id, names[i], kind])
          delete counts[id, names[i], kind]
        }
        delete touched[id, names[i]]
      }
      delete files[id]; delete internal[id]
      return json
    }
    BEGIN { printf "" > "files"; printf "" > "xids"; printf "" > "../transactions.jsonl" }
    # A server that starts again runs without its standbys, so its clients have time to cancel their waits.
    type == "CHECKPOINT_SHUTDOWN" { restarted = 1 }
    type ~ /^COMMIT/ && sortable(at) < sortable(diverged) { restarted = 0 }
    file ~ /\/(2619|2840|3429)$/ || type == "INPLACE" || type == "MESSAGE" && /prefix "failover-dashboard"|message size/ { internal[xid]; next }
    file != "" { add(xid, file, type ~ /INSERT/ ? 1 : type == "DELETE" ? 3 : 2, count); next }
    type ~ /^(COMMIT|ABORT)(_PREPARED)?$/ {
      if (type ~ /PREPARED/) xid = digits(found("_PREPARED [0-9]+"))
      n = split(substr(found("subxacts:[ 0-9]+"), 10), children, " ")
      for (i = 1; i <= n; i++) take(children[i], xid)
      ignored = (xid in internal) && files[xid] == ""
      if (type ~ /ABORT/ || ignored || sortable(at) < sortable(diverged)) { take(xid, ""); next }
      for (i = split(files[xid], changed, " "); i > 0; i--) {
        if (!(changed[i] in all)) { all[changed[i]]; print changed[i] > "files" }
        for (k = 1; k <= 3; k++) add("total", changed[i], k, counts[xid, changed[i], k])
      }
      if (restarted && !kept_running++) print "{\"type\":\"kept_running\"}"
      time = found("[0-9]+-[0-9]+-[0-9]+ [0-9:.]+"); sub(/ /, "T", time)
      line = "{\"type\":\"transaction\",\"xid\":" xid ",\"lsn\":\"" at "\",\"time\":\"" time "Z\",\"changes\":[" take(xid, "") "]}"
      print line > "../transactions.jsonl"
      if (++total <= 10000 && (size += length(line)) <= 4000000) print line
      children[0] = xid
      for (i = 0; i <= n && xids++ < row_limit; i++) print children[i] "\t" xid > "xids"
    }
    END {
      print "{\"type\":\"totals\",\"transactions\":" sprintf("%.0f", total) ",\"changes\":[" take("total", "") "]}"
      print (at == "" ? "0/0" : at) > "end"
      if (xids > row_limit) print "" > "limited"
    }'
}

# Lists where the lost transactions wrote row versions, so that only a rewritten table needs a sequential scan. The source
# of a version is the number of the change that inserted its row: 0 if the row is older, and -1 if the WAL does not tell.
locate_rows() {
  scan_wal '
    function emit(kind, item, source) { print ++number "\t" kind "\t" file "\t" block + 0 "\t" item "\t" xid "\t" source > "changes" }
    function add_version(kind, item, source) { sources[file, block, item] = source; emit(kind, item, source) }
    function end_version(page, item, source) {
      if (!((file, page, item) in sources)) return ((file in created) || (file, page) in copied) ? -1 : 0
      source = sources[file, page, item]; delete sources[file, page, item]
      return source
    }
    BEGIN { while ((getline line < "xids") > 0) { split(line, word, "\t"); lost[word[1]] }; printf "" > "changes" }
    # CREATE TABLE may create its file before it has a transaction ID.
    type == "CREATE" && ((xid in lost) || xid == 0 && sortable(at) >= sortable(diverged)) {
      if (!(n = split(found("(base|pg_tblspc/[0-9]+/[A-Z0-9_]+)/[0-9]+/[0-9]+$"), word, "/"))) next
      file = (n == 3 ? 1663 : word[2]) "/" word[n - 1] "/" word[n]
      created[file]; emit("create", 0, 0)
      next
    }
    file == "" || !(xid in lost) { next }
    { item = digits(found("off:? [0-9]+")) }
    type == "DELETE" {
      source = end_version(block, item)
      if (/flags:? 0x[13579BDF]/) emit("move", 0, source) # XLH_DELETE_IS_PARTITION_MOVE
      else if (source <= 0 && !deleted[file]++) emit("delete", 0, source)
      next
    }
    rows >= row_limit + 0 { print "" > "limited"; emit("limit", 0, 0); exit }
    { rows += count }
    type == "INSERT" { add_version("insert", item, number + 1) }
    type ~ /UPDATE/ {
      page = split(found("#1: rel [0-9/]+ blk [0-9]+"), word, " ") ? word[5] : block
      add_version("update", digits(found("new[ _]off:? [0-9]+")), end_version(page, item))
    }
    # The items are unknown before version 16 and with a full-page image, unless the page is new.
    type == "MULTI_INSERT" {
      n = split(found("offsets: .[0-9, ]+"), word, ",")
      if (/INSERT[+]INIT/) for (i = 1; i <= count + 0; i++) add_version("insert", i, number + 1)
      else if (n) for (i = 1; i <= n; i++) add_version("insert", digits(word[i]), number + 1)
      else { copied[file, block]; emit("copy", 0, number + 1) }
    }'
}

# Writes the names of a database's changed tables, and their lost rows, to work/tables. Values are formatted only by
# output functions, because a user can redefine a cast.
read_tables() { # DATABASE BYTES
  single_user "$1" "$REPORT_SECONDS" -c "rejoin.work=$saving/work" -c "rejoin.bytes=$2" -c lock_timeout=1s -c enable_seqscan=off \
    -c jit=off -c datestyle=ISO -c intervalstyle=postgres -c timezone=UTC -c extra_float_digits=3 -c bytea_output=hex <<'SQL'
create temp table files (file text);
create temp table xids (child bigint, parent bigint);
create temp table changes (number int primary key, kind text, file text, block bigint, item int, child bigint, source int);
create temp table lines (line text);
do $$
declare
  work text := current_setting('rejoin.work');
  room bigint := current_setting('rejoin.bytes');
  rel record; columns record; move record; line text; found_rows text[];
begin
  set local exit_on_error = off; -- it would also end the session at an error that is handled
  foreach line in array '{files,xids,changes}'::text[] loop
    execute format('copy %I from %L', line, work || '/' || line);
  end loop;
  alter table changes add moved boolean default false;
  create index on xids (child);
  create index on changes (file, block, item);
  create index on changes (child, number);
  create index on changes (source);
  -- The id is null if the file was later dropped or replaced.
  create temp table relations as select file, id, pg_partition_root(id) as root
    from (table files union select file from changes where kind = 'create') f,
      pg_filenode_relation(split_part(file, '/', 1)::oid, split_part(file, '/', 3)::oid) id
    where split_part(file, '/', 2)::oid in (0, (select oid from pg_database where datname = current_database()));
  create unique index on relations (file);
  analyze xids, changes, relations;
  -- An update across partitions is logged as a delete and an insert. Triggers and TOAST may write between them.
  for move in select number, child, root from changes join relations using (file) where kind = 'move' order by number loop
    update changes set moved = true, source = (select source from changes where number = move.number) where source = (
      select number from changes c where child = move.child and number > move.number and kind = 'insert'
        and (select root = coalesce(move.root, root) from relations where file = c.file) order by number limit 1);
  end loop;
  -- These transactions may have written versions of older rows, which a later rewrite has made untraceable.
  create temp table untraced as select child, bool_or(kind = 'move') as moved from changes join relations using (file) group by child
    having bool_or(id is null and kind in ('insert', 'update', 'copy')) and bool_or(kind = 'move' or id is null and kind in ('update', 'create'));
  for rel in
    select file, c.oid, nspname, relname, relkind, relisshared, relowner, relforcerowsecurity, f.*,
      creator is not null and relfilenode <> c.oid as rewritten,
      case when relispartition and exists (select from untraced where moved) then 'moved' else 'unknown' end as uncertain
    from relations r join pg_class c on c.oid = id join pg_namespace n on n.oid = relnamespace,
      lateral (select min(child) filter (where kind = 'create') as creator,
        min(number) filter (where kind in ('create', 'delete')) as first_removal from changes where file = r.file) f
    where relkind not in ('i', 'S')
    order by rewritten -- copies of replicated rows must not use up the room
  loop
    select array_agg(attname order by attnum) as names,
           array_agg(attname order by attnum) filter (where attnum = any (conkey) and not exists ( -- part of a key is not unique
             select from pg_attribute g where g.attrelid = rel.oid and g.attnum = any (conkey) and g.attgenerated <> '')) as key,
           string_agg(format('case when num_nulls(t.%1$I) = 0 then concat(t.%1$I) end', attname), ',' order by attnum) as list
    into columns from pg_attribute left join pg_constraint on conrelid = attrelid and contype = 'p'
    where attrelid = rel.oid and attnum > 0 and not attisdropped and attgenerated = '';
    insert into lines values (json_build_object('type', 'table', 'file', rel.file, 'schema', rel.nspname, 'name', rel.relname,
      'database', case when not rel.relisshared then current_database() end, 'columns', columns.names, 'key', columns.key,
      'rewritten', rel.rewritten, 'triggers', array( -- the enabled INSERT triggers
        select tgname from pg_trigger where tgrelid = rel.oid and not tgisinternal and tgenabled = 'O' and tgtype & 4 > 0)));
    continue when rel.relkind <> 'r' or rel.nspname = 'pg_catalog' or columns.list is null;
    begin
      -- The planner runs functions that the table's owner has chosen, such as those in an index predicate. They get only
      -- the owner's privileges, and the rollback undoes whatever they leave behind for the superuser to run.
      create function pg_temp.read_rows(text, boolean, bigint, int, text, boolean, query text, room bigint) returns text[]
        language plpgsql security definer as $function$
        declare line text; result text[] := '{}';
        begin
          for line in execute query using $1, $2, $3, $4, $5, $6 loop
            result := array_append(result, line);
            room := room - octet_length(line);
            exit when room < 0;
          end loop;
          return result;
        end $function$;
      execute format('alter function pg_temp.read_rows owner to %1$s; grant select on %2$s, xids, changes, untraced to %1$s',
        rel.relowner::regrole, rel.oid::regclass);
      if rel.relforcerowsecurity then
        execute format('alter table only %s no force row level security', rel.oid::regclass);
      end if;
      -- ALTER TABLE logs a rewrite as inserts. VACUUM FULL, CLUSTER and SET TABLESPACE log only pages, but keep xmin.
      execute 'select pg_temp.read_rows($1, $2, $3, $4, $5, $6, $7, $8)' into found_rows
        using rel.file, rel.rewritten, rel.creator, rel.first_removal, rel.uncertain,
          (select kind = 'limit' from changes order by number desc limit 1), format($query$
        select json_build_object('type', 'row', 'file', $1, 'xid', v.parent, 'origin', v.origin, 'updated', v.origin in ('updated', 'moved'),
          'values', (select array[%1$s] from only %2$s t where t.ctid = v.tid))
        from (
          select s.tid, x.parent, case
              when c.moved and c.source <= 0 then 'moved'
              when c.source = 0 then 'updated'
              when c.source < 0 or $2 and (select child from changes where number = c.source) = $3 then $5
              when coalesce(c.kind, 'copy') = 'copy' and ($6 or $2 and x.child in (select child from untraced)) then $5
              when c.kind is null or c.source > $4 then 'reinserted'
              else 'inserted' end as origin
          from (
            select ctid, xmin from only %2$s where $2
            union all
            select r.* from (select distinct block from changes where file = $1 and kind in ('insert', 'update', 'copy') and not $2) b,
              lateral (select ctid, xmin from only %2$s where ctid = any (array(
                select format('(%%s,%%s)', b.block, g.item)::tid from generate_series(1, current_setting('block_size')::int / 28) g (item))) offset 0) r
          ) s (tid, writer) join xids x on x.child = s.writer::text::bigint
            left join lateral (
              select m.* from (values (0), ((s.tid::text::point)[1]::int)) i (item), lateral (
                select * from changes where file = $1 and block = (s.tid::text::point)[0]::bigint and item = i.item offset 0) m
              where m.child = x.child and kind in ('insert', 'update', 'copy') order by m.item desc, number desc limit 1) c on true
          where c.kind is not null or $2 and not $6
          order by c.source nulls first, s.tid) v
        $query$, columns.list, rel.oid::regclass), room;
      raise sqlstate 'FD000';
    exception when others or assert_failure then
      if found_rows is null then
        raise warning 'cannot read %: %', rel.oid::regclass, sqlerrm;
        insert into lines values ('{"type":"gap","reason":"unreadable"}');
      end if;
    end;
    foreach line in array coalesce(found_rows, '{}') loop
      room := room - octet_length(line);
      exit when room < 0;
      -- The owner must not be able to report rows for another table.
      insert into lines select line where line::json->>'type' = 'row' and line::json->>'file' = rel.file and line !~ '[\n\r]';
    end loop;
    found_rows := null;
  end loop;
  insert into lines select '{"type":"gap","reason":"row_limit"}' where room < 0;
  execute format($copy$copy lines to %L (format csv, delimiter e'\1', quote e'\2', encoding 'UTF8')$copy$, work || '/tables');
end $$;
SQL
}

list_databases() {
  single_user template1 0 -c "rejoin.work=$saving/work" <<'SQL'
do $$ begin
  execute format($copy$copy (select oid, datname from pg_database union all select 0, 'template1') to %L
    (format csv, delimiter e'\t', quote e'\2')$copy$, current_setting('rejoin.work') || '/databases');
end $$;
SQL
}

gap() { printf '{"type":"gap","reason":"%s"}\n' "$1"; }
logged() { "$@" 2>&1 | as_postgres tee -a "$saving/report.log" >/dev/null; }

report_rows() {
  local oid database room=8000000
  if is_standby || ! locate_rows || ! logged list_databases; then
    gap unreadable
    return
  fi
  [ ! -e "$saving/work/limited" ] || gap row_limit
  while IFS=$'\t' read -r oid database; do
    grep -qF "/$oid/" "$saving/work/files" || continue
    remove "$saving/work/tables"
    if logged read_tables "$database" "$room" && [ -e "$saving/work/tables" ]; then
      as_postgres cat "$saving/work/tables"
      room=$((room - $(stat -c %s "$saving/work/tables")))
    else
      gap unreadable
    fi
  done <"$saving/work/databases"
}

# Prints the lost-transactions report as JSON lines. The WAL is already saved, so a failure here is only a reported gap.
write_report() {
  local segment id end
  id=$(own_timeline)
  printf '{"type":"begin","version":2,"timeline":%d,"scanned_from":"%s","diverged_at":"%s","directory":"%s","bytes":%d,"days":%d}\n' "$id" \
    "$(format_lsn $((first * segment_size)))" "$(format_lsn "$diverged")" "$(printf %s "$saved" | sed 's/[\\"]/\\&/g')" \
    $(($(kilobytes --exclude=work "$saving") << 10)) "$SAVE_DAYS"
  for ((segment = first; segment <= last; segment++)); do # pg_waldump reads one timeline only
    as_postgres ln -s "../wal/$(wal_name "$own_timelines" "$segment")" "$saving/work/$(wal_name "$id $no_end" "$segment")"
  done
  end=0
  if list_transactions; then end=$(lsn "$(cat "$saving/work/end")"); fi
  if [ $((first * segment_size)) -gt "$diverged" ] || [ "$end" -lt "$(lsn "$(control 'Latest checkpoint location')")" ] ||
    [ $((end / segment_size)) -lt $((last - 1)) ]; then
    gap wal
  fi
  [ ! -s "$saving/work/files" ] || report_rows
  echo '{"type":"end"}'
}

### Generated from src/main/rejoin/install.sh by assemble.sh
# Replaces the database files of each place with those in its directory .rejoin-new. The data directory is marked as
# unusable meanwhile, and $state/.install records the plan, so that the next run can complete it.

old_marker=.replaced-by-rejoin # marks a directory of previous data as this script's, and holds its old_data

remove_staging() {
  local place
  for place in "${places[@]}"; do remove "$place"{,/}.rejoin-{new,gone} "$place/.rejoin-ready"; done
}

prepare_places() {
  remove_staging
  as_postgres mkdir -p -m 700 "${places[@]}"
}

is_plain_wal_directory() { [ "$1" = "$DATA/pg_wal" ] && ! mountpoint -q "$1"; }

can_keep_beside() { # PLACE
  local parent=${1%/*}/
  [[ $1 != "$DATA"/* ]] && ! mountpoint -q "$1" && [ "$(stat -c %d "$1")" = "$(stat -c %d "$parent")" ] && as_postgres test -w "$parent"
}

# Deletes previous data after SAVE_DAYS, and also if it is redundant or saved and newer data needs its name. Unique data
# may be the only copy of lost rows, so only a user deletes it.
expire_old_data() {
  local place old
  for place in "${places[@]}"; do
    for old in "$place".old{,-*} "$place"/.rejoin-old/*; do
      grep -qsxE 'redundant|saved|behind' "$old/$old_marker" || continue
      [ -n "$(find "$old/$old_marker" -mmin "+$((SAVE_DAYS * 1440))")" ] ||
        { [[ $old_data =~ ^(saved|unique)$ ]] && grep -qxE 'redundant|saved' "$old/$old_marker"; } || continue
      # The marker goes last, so that the next run recognizes the rest.
      { as_postgres find "$old" -xdev -mindepth 1 ! -name "$old_marker" -delete && remove "$old"; } || say "warning: cannot delete $old"
    done
  done
}

# Prints where the previous files of a place go, given keep, suffix and stamp.
old_directory() { # PLACE
  if [ -z "$keep" ]; then
    echo "$1/.rejoin-gone"
  elif is_plain_wal_directory "$1"; then
    echo "$(old_directory "$DATA")/pg_wal"
  elif can_keep_beside "$1"; then
    echo "$1$suffix"
  else # base backups and pg_rewind do not copy a directory with this prefix to other nodes
    echo "$1/.rejoin-old/pgsql_tmp-$stamp"
  fi
}

# Unique data is always kept. Other usable data is kept if that is possible outside the data directory.
installation_plan() {
  local link place keep=yes suffix=.old stamp kind=$old_data
  stamp=$(date -u +%Y%m%dT%H%M%SZ)-$$
  for place in "${places[@]}"; do
    if is_plain_wal_directory "$place"; then continue; fi
    [ -z "$(find "$place.old" -maxdepth 0 ! \( -type d -empty -user "$owner" \) 2>/dev/null)" ] || suffix=.old-$stamp
    [ "$old_data" = unique ] || can_keep_beside "$place" || keep=''
  done
  [[ $old_data != useless && ($old_data != redundant || $suffix == .old) ]] || keep=''
  # A server that only fell behind has no rows of its own, although the WAL to prove that is gone.
  if [ "$old_data" = unique ] && is history behind; then kind=behind; fi
  echo "$kind ${old_version:-$version}"
  for link in "${!places[@]}"; do printf '%s\t%s\t%s\n' "$link" "${places[$link]}" "$(old_directory "${places[$link]}")"; done
}

# Gives the staged data directory the links that it needs at its final location.
link_tablespaces() {
  local link target
  for link in "${!places[@]}"; do
    [[ $link == pg_tblspc/* && -L $DATA/.rejoin-new/$link ]] || continue
    target=$(readlink "$DATA/$link" || source_location "$link")
    as_postgres ln -sfn "$target" "$DATA/.rejoin-new/$link"
  done
}

install_staged() {
  local place plan
  ! is_running || die "the server in $DATA was started during the copy, so its files were not replaced. Keep it stopped, and try again."
  link_tablespaces
  # The source may have dropped a tablespace.
  for place in "${places[@]}"; do as_postgres mkdir -p "$place/.rejoin-new"; done
  plan=$(installation_plan)
  write_file "$state/.install" "$plan"
  restart_on_failure='' outcome='The server stays stopped.'
  mark_unusable
  complete_installation
}

# Keeps what an administrator has put among the database files.
carry_over_own_files() { # LINK
  local file place=${places[$1]}
  while IFS= read -r -d '' file; do
    [ ! -L "$place/$file" ] || remove "$place/.rejoin-new/$file"
    if is_there "$place/.rejoin-new/$file" || [ ! -d "$place/.rejoin-new/${file%/*}" ]; then continue; fi
    as_postgres mv "$place/$file" "$place/.rejoin-new/$file"
  done < <(database_tree "$1" -path './*/*' \( -type l -name pgsql_tmp -o -type f ! -user "$owner" ! -name '[0-9]*' -o \
    -regex '\./(base|global)/[^0-9/][^/]*' ! -name 'pg_internal.init*' ! -name 'pgsql_tmp*' \) -print0)
}

# The name of the staging directory shows how far an earlier run got.
swap_place() { # LINK OLD_DIRECTORY
  local place=${places[$1]}
  if [ -d "$place/.rejoin-new" ]; then
    carry_over_own_files "$1"
    as_postgres mkdir -p -m 700 "$2"
    database_entries "$1" "$place" -exec mv -t "$2" {} +
    "${flush[@]}" "$2" "$place"
    as_postgres mv -T "$place"/.rejoin-{new,ready}
    "${flush[@]}" "$place"
  fi
  database_entries "$1" "$place/.rejoin-ready" -exec mv -t "$place" {} +
  "${flush[@]}" "$place"
}

# Adds the configuration and the links that the previous data needs to start.
make_startable() {
  local link old=${old_directories[.]}
  [ ! -s "$old/PG_VERSION" ] || return 0
  (cd "$DATA" && as_postgres find . -xdev -mindepth 1 -regextype posix-extended -regex "\./($data_names|pg_wal|PG_.*|\.rejoin-.*)" -prune -o \
    \( -type l -o -type f -size -1024k -readable \) -exec cp -Pf --parents -t "$old" {} + 2>/dev/null) || true
  as_postgres chmod 700 "$old"
  is_there "$old/pg_stat_tmp" || as_postgres mkdir "$old/pg_stat_tmp"
  for link in "${!places[@]}"; do
    as_postgres tee "${old_directories[$link]}/$old_marker" <<<"$old_data" >/dev/null
    if [[ -L $old/$link || ($link == pg_wal && ! -e $old/pg_wal) ]]; then as_postgres ln -sfn "${old_directories[$link]}" "$old/$link"; fi
  done
  write_file "$old/PG_VERSION" "$old_version"
}

complete_installation() {
  local link place old
  local -A old_directories=()
  remove "$state/.rewind"
  places=()
  {
    read -r old_data old_version
    while IFS=$'\t' read -r link place old; do places[$link]=$place old_directories[$link]=$old; done
  } <"$state/.install"
  for link in "${!places[@]}"; do swap_place "$link" "${old_directories[$link]}"; done
  is_there "$DATA/pg_wal" || as_postgres ln -s "${places[pg_wal]}" "$DATA/pg_wal"
  is_there "$DATA/pg_stat_tmp" || as_postgres mkdir -m 700 "$DATA/pg_stat_tmp"
  if [ "${old_directories[.]}" != "$DATA/.rejoin-gone" ]; then
    make_startable
    say "the previous data is in ${old_directories[.]}$([[ ! $old_data =~ ^(unique|behind)$ ]] || echo ', and may hold rows that the source lacks')"
    [ "$old_data" != unique ] || say 'no later copy deletes it. Delete it when you no longer need it'
  fi
  configure_standby
  mark_usable
  discard_installation
}

# Without the marker, a recorded installation is either complete or has not begun.
discard_installation() {
  local place
  [ -e "$state/.install" ] && ! is_marked || return 0
  while IFS=$'\t' read -r _ place _; do
    [ -z "$place" ] || remove "$place"/.rejoin-{new,ready,gone}
  done <"$state/.install"
  remove "$state/.install"
}

### Generated from src/main/rejoin/repeat.sh by assemble.sh
# Makes an interrupted pg_rewind repeatable. It creates and deletes files only in the staging directory. Through the hard
# links, it overwrites blocks and files that another run from the same fork overwrites too. That run only needs the
# original control file and WAL, and must not trust appended blocks.
# $state/.rewind holds the fork, and $state/.sizes the original sizes of the relation files.

relation_sizes() {
  local link
  for link in "${!places[@]}"; do
    database_tree "$link" -type f -regex '.*/[0-9]+(\.[0-9]+)?' -regex '\./(base|global|PG_[^/]*)/.*' -printf "%s $link/%P\n" || return
  done
}

# Replaces the hard links to the control file and to the WAL around the fork with copies. All WAL could be too large.
copy_rewind_inputs() {
  local file name segment files=(global/pg_control)
  for file in "$DATA"/pg_wal/????????.history; do [ ! -e "$file" ] || files+=("pg_wal/${file##*/}"); done
  for ((segment = $(last_segment); segment > 0 && segment >= fork / segment_size - 1; segment--)); do
    name=pg_wal/$(wal_name "$own_timelines" "$segment")
    [[ ! -e $DATA/$name || $source_files$'\n' != *"|$name"$'\n'* ]] || files+=("$name")
  done
  for file in "${files[@]}"; do
    as_postgres cp --reflink=auto --remove-destination "$DATA/$file" "$DATA/.rejoin-new/$file" || return
  done
}

record_rewind() {
  local sizes
  sizes=$(relation_sizes) && write_file "$state/.sizes" "$sizes" && write_file "$state/.rewind" "$fork"
}

undo_partial_rewind() {
  local size file segment
  relation_sizes | awk 'NR == FNR { size[$2] = $1; next } $2 in size && $1 > size[$2] { print size[$2], $2 }' "$state/.sizes" - |
    while read -r size file; do as_postgres truncate -s "$size" "$DATA/$file"; done
  # pg_rewind empties a segment before it copies it. Before the fork, both servers have the same content.
  for file in $(database_entries pg_wal "${places[pg_wal]}" -regex '.*/[0-9A-F]{24}' -size "-${segment_size}c" -printf '%f\n'); do
    segment=$(((16#${file:8:8} << 32) / segment_size + 16#${file:16:8}))
    if ((segment < fork / segment_size)) && [ "$file" = "$(wal_name "$their_timelines" "$segment")" ] && fetch_segment "$segment" "$segment_size"; then
      install_segment "$file"
    else
      remove "$DATA/pg_wal/$file"
    fi
  done
}

### Generated from src/main/rejoin/rewind.sh by assemble.sh
# Runs pg_rewind on hard links to the database files. It would otherwise overwrite or delete the node's own files, and
# fail halfway on one that it cannot write.

# Single-user mode rejects a standby. This server accepts no clients, gets no new WAL and stays on its timeline, because
# it would refuse to start on one that forks before its position.
recover_standby() {
  local status=0 mode=fast options
  options=$(printf -- '-c %q ' "config_file=$config" listen_addresses= "unix_socket_directories=$scratch" ssl=off hot_standby=on \
    primary_conninfo= restore_command= archive_cleanup_command= recovery_target_timeline=current archive_mode=off \
    wal_keep_size=1000TB logging_collector=off log_destination=stderr lc_messages=C)
  as_postgres cp -p "$DATA/postmaster.opts" "$scratch" || true # pg_ctl restart must not reuse these options
  as_postgres "$BIN/pg_ctl" -D "$DATA" -l "$scratch/recovery.log" -o "$options" -s -w -t 3600 start 9<&- || status=1 mode=immediate
  as_postgres cp -p "$scratch/postmaster.opts" "$DATA" || true
  ! is_running || as_postgres "$BIN/pg_ctl" -D "$DATA" -m "$mode" -s -w -t 3600 stop || status=1
  cat "$scratch/recovery.log"
  return "$status"
}

# pg_rewind would do this itself, but the staging directory lacks the configuration.
finish_crash_recovery() {
  read_control
  ! is_shut_down || return 0
  if is_standby && [ -e "$DATA/standby.signal" ]; then recover_standby; else single_user template1 0 -c lc_messages=C </dev/null; fi
}

stage_links() {
  local link staged mode
  mode=$(stat -c %a "$DATA") # pg_rewind derives the mode of new files from it
  for link in "${!places[@]}"; do
    staged=${places[$link]}/.rejoin-new
    as_postgres mkdir -m "$mode" "$staged" &&
      database_tree "$link" -type d -print0 | (cd "$staged" && as_postgres xargs -0r mkdir -m "$mode") &&
      database_tree "$link" -type f -user "$owner" \( -perm -600 -o -exec chmod u+rw {} \; \) -exec cp -l --parents -t "$staged" {} + || return
  done
  staged=$DATA/.rejoin-new
  for link in "${!places[@]}"; do
    [ "$link" = . ] || as_postgres ln -s "${places[$link]}/.rejoin-new" "$staged/$link" || return
  done
  as_postgres tee "$staged/PG_VERSION" <<<"$version" >/dev/null &&
    setting restore_command "$(configured restore_command)" | as_postgres tee "$staged/postgresql.conf" >/dev/null
}

run_pg_rewind() {
  local options=(--no-ensure-shutdown --progress) output status=0
  [ -z "$(configured restore_command)" ] || options+=(--restore-target-wal)
  say "rewinding $DATA"
  { record_rewind && mark_unusable; } || fail "cannot write the rewind marker to $DATA/PG_VERSION. Free disk space. Nothing was rewound."
  output=$(cd "$DATA" && as_client "$REWIND" env LC_ALL=C PGOPTIONS="$(without_timeouts)" "$BIN/pg_rewind" -D "$DATA/.rejoin-new" \
    --source-server="$timeouts $REWIND $address" "${options[@]}" 2>&1) || status=$?
  grep -vE 'copied$|: reading ' <<<"$output" || true
  [ "$status" != 0 ] || return 0
  # pg_rewind prints how much it needs to copy before it changes the first file.
  if is data usable && [[ $status == 1 && $output != *'need to copy'* && $output != *copied* ]]; then mark_usable; fi
  [[ ! $output =~ could\ not\ restore\ file\ \"([0-9A-F]{24})\" ]] || require_absent_from_archive "${BASH_REMATCH[1]}"
  step_failed pg_rewind "${output:-exit code $status}"
}

# Sets rewind_obstacle if the output proves that no rewind can succeed, and otherwise rewind_delay.
step_failed() { # STEP OUTPUT
  local kind=rewind_delay
  ! proves_rewind_impossible "$2" || kind=rewind_obstacle
  fact[$kind]="$1 failed: $(first_error "$2")"
}

# Updates the facts with the result.
rewind() {
  local output
  prepare_places
  if is data rewinding; then undo_partial_rewind; fi
  if ! output=$(await_checkpoint 2>&1); then
    fact[rewind_delay]="waiting for a checkpoint on $primary failed: $(first_error "$output")"
  elif ! output=$(finish_crash_recovery 2>&1); then
    step_failed 'crash recovery' "$output"
  elif ! output=$({ export LC_ALL=C; stage_links && copy_rewind_inputs; } 2>&1); then
    step_failed "linking the files of $DATA" "$output"
  else
    run_pg_rewind
  fi
  if has rewind_obstacle || has rewind_delay; then
    remove_staging
    examine_data
    return
  fi
  old_data=useless
  install_staged
  fact[data]=usable fact[role]=standby fact[history]=contained
  withhold_abandoned_wal # pg_rewind keeps the segment with the fork, but not its status file
  ! finds_wal || return 0
  mark_unusable
  set_data broken "lacks WAL that $primary has removed"
}

### Generated from src/main/rejoin/restore.sh by assemble.sh
# Fills the staging directories from the user's backup, and verifies that the restored server catches up.

restore_marker=.restored-by-rejoin # holds the primary's timeline until a restored server streams
restore_error=''

# Prints why RESTORE cannot be used, or nothing if it can.
why_not_restorable() {
  if is_unfinished_restore; then
    echo 'an earlier restore was interrupted'
  elif [[ $RESTORE != *%p* ]]; then
    echo "RESTORE in $settings lacks %p, so it could overwrite the old data"
  elif [[ ${!places[*]} == *pg_tblspc* && $RESTORE_TABLESPACE != *%p* ]]; then
    echo "RESTORE_TABLESPACE in $settings lacks %p, so the old tablespaces could be overwritten"
  elif [[ $COPY_OPTIONS =~ (^| )(-T|--tablespace-mapping|--waldir) ]]; then
    echo 'COPY_OPTIONS relocates directories'
  elif [[ $(configured recovery_min_apply_delay) == [1-9]* ]]; then
    echo 'recovery_min_apply_delay would keep the server from catching up'
  fi
}

# Any promotion since the restore invalidates the marker.
is_unfinished_restore() { [ -e "$DATA/standby.signal" ] && grep -qsx "$timeline" "$DATA/$restore_marker"; }

# Runs RESTORE. The directories are passed as arguments, so that the shell does not interpret their names.
run_restore() {
  local link option reference="\"\$1\"" command directories=("$DATA/.rejoin-new")
  command=${RESTORE//\%p/$reference}
  for link in "${!places[@]}"; do
    [[ $link == pg_tblspc/* ]] || continue
    directories+=("${places[$link]}/.rejoin-new")
    option=${RESTORE_TABLESPACE//\%o/${link#*/}} reference="\"\${${#directories[@]}}\""
    command+=" ${option//\%p/$reference}"
  done
  as_postgres mkdir -m 700 "${directories[@]}" &&
    as_postgres timeout -k 10 "$RESTORE_SECONDS" bash -o pipefail -c "$command" restore "${directories[@]}" </dev/null 9<&-
}

# Prints why the restored files must not replace the old data, or nothing if they may.
why_restore_unusable() {
  local link restored=$DATA/.rejoin-new
  if ! grep -qsx "$version" "$restored/PG_VERSION" || ! DATA=$restored read_control; then
    echo "RESTORE left no PostgreSQL $version data directory in $restored"
  elif [ "$(control 'Database system identifier')" != "$system" ]; then
    echo 'the backup belongs to another cluster'
  elif [ -L "$restored/pg_wal" ]; then
    echo 'RESTORE made pg_wal a link instead of a directory'
  else
    for link in "${!places[@]}"; do
      if [[ $link != pg_tblspc/* ]] || [ "$restored/$link" -ef "${places[$link]}/.rejoin-new" ]; then continue; fi
      echo "RESTORE did not relocate tablespace ${link#*/}"
      return
    done
  fi
}

# Gives the restored files the layout that pg_basebackup would have created.
prepare_restored() {
  local restored=$DATA/.rejoin-new lines
  as_postgres chmod go-w,o-rx "$restored" && as_postgres mkdir -p "$restored/pg_wal/archive_status" &&
    as_postgres rm -f "$restored"/{recovery.signal,postmaster.pid} || return
  as_postgres mv -T "$restored/pg_wal" "${places[pg_wal]}/.rejoin-new" || return
  # pgBackRest writes the directory's temporary name into restore_command.
  lines=$(as_postgres cat "$restored/postgresql.auto.conf" 2>/dev/null || true)
  lines=${lines//"$restored"/"$DATA"}
  backup_restore_command=$(grep '^restore_command *=' <<<"$lines" || true)
  as_postgres tee "$restored/postgresql.auto.conf" <<<"$lines" >/dev/null &&
    as_postgres tee "$restored/$restore_marker" <<<"$timeline" >/dev/null && sync -f "$restored"
}

# Fills the staging directories from the user's backup. On failure, removes them and sets restore_error.
restore_backup() {
  local status=0
  [ -n "$RESTORE" ] && [ -z "$restore_error" ] || return
  restore_error=$(why_not_restorable)
  [ -z "$restore_error" ] || return
  say "restoring a backup to $DATA/.rejoin-new"
  restore_started=$SECONDS
  run_restore || status=$?
  case $status in
    0) restore_error=$(why_restore_unusable) ;;
    124) restore_error="RESTORE took more than $RESTORE_SECONDS s" ;;
    *) restore_error="RESTORE failed with exit code $status" ;;
  esac
  [ -n "$restore_error" ] || prepare_restored || restore_error='the restored files could not be prepared'
  [ -n "$restore_error" ] || return 0
  remove_staging
  return 1
}

# Prints the PID of the WAL receiver if the server is consistent and streams the primary's timeline. It reads /proc,
# because this script has no login on the local server.
streaming_receiver() {
  local process position
  grep -qsE '^(ready|standby) *$' "$DATA/postmaster.pid" || return 0
  while IFS=/ read -r _ _ process _; do
    as_postgres test "/proc/$process/cwd" -ef "$DATA" || continue
    if [ -z "$(as_postgres find "/proc/$process/fd" -lname "*/$(printf %08X "$timeline")????????????????" 2>/dev/null)" ]; then
      # A primary that is idle at the start of a segment has nothing to send.
      read -r _ _ position _ < <(as_upstream IDENTIFY_SYSTEM) || continue
      (($(lsn "$position") % $(control 'Bytes per WAL segment') == 0)) || continue
    fi
    echo "$process"
  done < <(grep -lsaE '^postgres: (.*: )?walreceiver' /proc/[0-9]*/cmdline)
}

# Waits until the restored server streams, and sets restore_error if it does not. A server that cannot use the primary's
# WAL restarts its receiver again and again, so the same receiver must be found several times.
await_streaming() { # PID_OF_START_COMMAND
  local receiver previous='' repeats=0 segment newest='' advanced=$SECONDS
  read_control
  while sleep 1; do
    receiver=$(streaming_receiver)
    if [ -n "$receiver" ]; then
      if [ "$receiver" = "$previous" ]; then repeats=$((repeats + 1)); else previous=$receiver repeats=0; fi
      [ "$repeats" -lt 2 ] || return 0
    fi
    segment=$(find "$DATA/pg_wal/archive_status" -printf '%f\n' 2>/dev/null | grep -oE '^[0-9A-F]{24}' | LC_ALL=C sort | tail -n 1 || true)
    [ "$segment" = "$newest" ] || newest=$segment advanced=$SECONDS
    if [ ! -d "/proc/$1" ] && ! is_running; then
      restore_error='the restored server stopped during recovery'
    elif ((RESTORE_STALL_SECONDS > 0 && SECONDS - advanced > RESTORE_STALL_SECONDS)); then
      restore_error="the restored server got no WAL${newest:+ after $newest} for $RESTORE_STALL_SECONDS s"
    elif ((RESTORE_SECONDS > 0 && SECONDS - restore_started > RESTORE_SECONDS)); then
      restore_error="the restored server did not catch up within $RESTORE_SECONDS s"
    else
      continue
    fi
    return 0
  done
}

# Starts the restored server, and stops it again with restore_error set unless it catches up.
catch_up() {
  local starter
  if [[ -n $backup_restore_command && -z $(configured restore_command) ]]; then
    add_temporary_setting "$backup_restore_command"
  fi
  find_fork || fail "cannot read the timeline history of $primary."
  prepare_timeline_switches
  start_server 9<&- & # systemd may wait forever for a server that lacks WAL
  starter=$!
  await_streaming "$starter"
  [ -z "$restore_error" ] || stop_server
  wait "$starter" || true
  remove_temporary_settings
  [ -n "$restore_error" ] || remove "$DATA/$restore_marker"
}

### Generated from src/main/rejoin/copy.sh by assemble.sh
# Replaces the database files with a full copy.

data_source=''
inherited=() # the files that this node lacked, and got from the copy

# Prints the path of a tablespace on the source. Without the REWIND user, that must be the local path.
source_location() { sed -n "s,^$1|,,p" <<<"$tablespaces" | grep . || readlink "$DATA/$1"; }

base_backup() {
  local link location options=(-D "$DATA/.rejoin-new" -c fast -X stream) output
  for link in "${!places[@]}"; do
    case $link in
      pg_wal) options+=("--waldir=${places[$link]}/.rejoin-new") ;;
      pg_tblspc/*)
        location=$(source_location "$link")
        options+=("--tablespace-mapping=${location//=/\\=}=${places[$link]//=/\\=}/.rejoin-new")
        ;;
    esac
  done
  # A base backup must never count as a synchronous standby, so it uses an unlisted name. If "*" matches every name, it
  # streams without a slot and therefore reports no flush position (receivelog.c, ReceiveXlogStream).
  if [[ $(as_upstream 'SHOW synchronous_standby_names') == *'*'* ]]; then
    options+=(--no-slot)
  elif [ -n "$SLOT" ]; then
    options+=(-S "$SLOT")
  fi
  # shellcheck disable=SC2086 # several options
  output=$(as_client "$REPLICATION" env LC_ALL=C "$BIN/pg_basebackup" -d "$timeouts $upstream application_name=rejoin.sh" "${options[@]}" $COPY_OPTIONS 2>&1) ||
    fail "the copy failed: $(grep -m 1 ' error: ' <<<"$output" || head -n 1 <<<"$output")."
}

inherit() { # NAME
  if is_there "$DATA/$1" || ! is_there "$DATA/.rejoin-new/$1"; then return; fi
  as_postgres mv "$DATA/.rejoin-new/$1" "$DATA"
  inherited+=("$DATA/$1")
}

# A node without configuration gets the source's files, except for private keys.
inherit_configuration() {
  local name
  while IFS= read -r -d '' name; do
    [[ ! $name =~ ^($data_names|pg_wal|PG_VERSION|postgresql\.conf|standby\.signal|\.rejoin-.*)$ ]] || continue
    as_postgres find "$DATA/.rejoin-new/$name" -type f -regextype posix-extended \
      \( -iregex '.*\.(key|keytab|p12|pfx|pk8)' -o -size -1024k -exec grep -q 'PRIVATE KEY-----' {} \; \) -delete
    inherit "$name"
  done < <(find "$DATA/.rejoin-new" -mindepth 1 -maxdepth 1 -printf '%f\0')
  inherit postgresql.conf # last, so that a retry repeats this step
}

# The inherited configuration may name a key that was not copied.
create_missing_key() {
  local key certificate
  [ "$(configured ssl)" = on ] || return 0
  key=$(cd "$DATA" && realpath -m -- "$(configured ssl_key_file)") certificate=$(cd "$DATA" && realpath -m -- "$(configured ssl_cert_file)")
  [[ ! -s $key && $key == "$DATA"/* && $certificate == "$DATA"/* ]] || return 0
  [ ! -e "$certificate" ] || as_postgres mv -f "$certificate"{,.without-key}
  as_postgres openssl req -x509 -newkey rsa:2048 -nodes -days 365 -subj "/CN=$node" -keyout "$key" -out "$certificate" 2>/dev/null ||
    fail "the private key of $primary is not copied, and openssl could not create one. Install $key and $certificate."
  say "warning: the private key of $primary is not copied, so $certificate is self-signed. Replace it if clients verify it."
}

# Unusable files make room for their replacement.
delete_broken_data() {
  as_postgres find "$DATA/base" "$DATA"/pg_tblspc/*/"PG_${version}_"* -type f -user "$owner" -name '[0-9]*' -delete 2>/dev/null || true
}

copy() {
  local link
  remove "$state/.rewind"
  find_places # a rewind or replay may have created or dropped tablespaces
  for link in "${!places[@]}"; do ! is_relocated "$link" || unset "places[$link]"; done
  [[ -e $DATA/pg_wal || ${places[pg_wal]-} != "$DATA/pg_wal" ]] ||
    say "the WAL will be in $DATA. If it belongs on another disk, set WAL_DIRECTORY in $settings."
  ! is_new_host || as_postgres chmod 700 "$DATA"
  prepare_places
  if is data 'broken|rewinding' && [ -n "$(missing_space 'a base backup' copy_kilobytes)" ]; then delete_broken_data; fi
  if restore_backup; then
    data_source=backup
  else
    data_source=primary
    [ -z "$restore_error" ] || say "falling back to pg_basebackup, because $restore_error"
    say "copying $primary to $DATA/.rejoin-new"
    base_backup
  fi
  if is_new_host || [ ! -e "$config" ] || ((${#inherited[@]} > 1)); then inherit_configuration; fi
  inherit postgresql.auto.conf
  create_missing_key
  expire_old_data
  install_staged
}

# Uses the user's backup if that yields a streaming standby, and otherwise a copy of the primary.
replace_data() {
  copy
  [ "$data_source" = backup ] || return 0
  catch_up
  [ -n "$restore_error" ] || return 0
  mark_unusable
  fact[data]=broken old_data=useless
  remove ${inherited[@]+"${inherited[@]}"} # the primary's files are newer than the backup's
  copy
}

### Generated from src/main/rejoin/guard.sh by assemble.sh
# The guard, which failover-host runs: fences a primary that may have been replaced. See docs/operations/guard.md.
#
#   fence           none | guard | other (that of an instance, which the guard never removes)
#   role            primary | standby; not set while the server is stopped, starting or stopping
#   synchronous     without the fence, commits wait for a standby
#   confirmed       enough synchronous standbys have the WAL that the server had at the previous poll
#   stalled         they have confirmed nothing for stall_seconds, and a commit has waited for them
#   streaming       a standby streams from the server
#   contact         most of the instances that the guard has seen are probing the server
#   all_peers       every other node responds, and none can have replaced the server
#   later_peer      a node that was seen on a later timeline since the fence was written
#   successor       such a node that accepts writes
#   expired         the server has run with the fence for GUARD_SECONDS
#   overruled       an instance or a user removed the fence, although its cause remains

: "${port:=}" "${PEERS:=}" "${OWN_ADDRESS:=}" # set by failover-host and its settings
guard_marker='failover-dashboard: nobody, guard'
stall_seconds=3

# Sets action (fence, keep, unfence or none) and its reason.
choose_guard_action() {
  if is fence none && is role primary && ! has contact && ! has overruled; then
    if has successor && ! has streaming; then
      choose fence "${fact[successor]} accepts writes on a later timeline"
    elif has stalled && ! has all_peers; then
      choose fence 'commits wait for a standby, and neither Failover Dashboard nor all other nodes respond'
    else
      choose none ''
    fi
  elif ! is fence guard || ! has role; then
    choose none ''
  elif is role standby; then
    choose unfence 'the server is a standby'
  elif has later_peer; then
    choose keep "${fact[later_peer]} is on a later timeline, and may have replaced this server"
  elif has confirmed; then
    choose unfence 'the synchronous standbys stream from this server'
  elif has all_peers && has streaming; then
    choose unfence 'no other node was promoted, and a standby streams from this server'
  elif has synchronous; then
    choose keep 'no commit could complete without the synchronous standbys'
  elif has expired; then
    choose unfence "no node that responded within $GUARD_SECONDS s was promoted"
  else
    choose keep "a node that does not respond or stream may have replaced this server; waiting up to $GUARD_SECONDS s"
  fi
}

other_peers() { xargs -n 1 <<<"$PEERS" | without_lines "$OWN_ADDRESS" | grep . || true; }

fence_kind() {
  local text=''
  read -r -d '' text 2>/dev/null <"$DATA/postgresql.auto.conf" || true
  if [[ $text == *"$guard_marker"* ]]; then fact[fence]=guard; elif is_fence "$text"; then fact[fence]=other; else fact[fence]=none; fi
}

# Filter that adds the fence in the form of FencingStandbyNames.java, so that an instance can remove it.
with_guard_fence() { # SYNCHRONOUS_COMMIT SYNCHRONOUS_STANDBY_NAMES
  local lines marker=$guard_marker replaced=synchronous_standby_names previous=unset
  lines=$(cat)
  if ! waits_for_standby "$1"; then
    ! grep -qiE '^\s*synchronous_commit\b' <<<"$lines" || previous=$1
    marker+=", synchronous_commit was $previous" replaced+='|synchronous_commit'
  fi
  ! grep -qiE '^\s*synchronous_standby_names\b' <<<"$lines" || marker+=", instead of $2"
  sed -E "/^\s*($replaced)\b/Id" <<<"$lines"
  setting synchronous_standby_names "\"${marker//\"/\"\"}\""
  waits_for_standby "$1" || setting synchronous_commit on
  echo "$read_only"
}

waits_for_standby() { [[ $1 =~ ^(on|remote_write|remote_apply)$ ]]; }

# $state.guard holds the standbys that commits would wait for, and then any peer that was seen on a later timeline.
# Removing the fence makes a server writable, so one that its owner made read-only gets none.
write_guard_fence() {
  local level names list=''
  fence_kind
  is fence none && [ "$(configured default_transaction_read_only)" = off ] || return
  level=$(configured synchronous_commit) names=$(configured synchronous_standby_names)
  ! waits_for_standby "$level" || list=${names//[\'\\$'\n']/}
  write_file "$state.guard" "$list" && edit_settings with_guard_fence "$level" "$names" && signal_server HUP
}

# Asking the peers takes seconds, in which an instance may have written its own fence.
remove_guard_fence() {
  local decided_on=${fact[fence]}
  fence_kind
  is fence "$decided_on" && edit_settings without_fence && remove "$state.guard" && signal_server HUP
}

# Runs before each start. Asking the peers now would prove nothing: a failover can follow during the crash recovery.
fence_before_start() {
  [[ -s $DATA/global/pg_control && ! -e $DATA/standby.signal && ! -e $DATA/recovery.signal && -n $(other_peers) ]] || return 0
  is_running || ! write_guard_fence || echo 'The server starts fenced, until it is known to be the primary.'
}

unfence() {
  fence_kind
  case ${fact[fence]} in
    none) echo 'The server is not fenced.' ;;
    other) refuse 'Failover Dashboard fenced this server. Rejoin it, or select it as the primary on the cluster page.' 1 ;;
    guard) remove_guard_fence && echo 'The fence was removed.' ;;
  esac
}

# Prints "SYSTEM TIMELINE READ_ONLY PEER" if the peer responds.
identify_peer() {
  local reply
  reply=$(as_client "$REPLICATION" timeout 3 psql -w -XAtq -F ' ' -c IDENTIFY_SYSTEM -c 'SHOW transaction_read_only' 2>/dev/null \
    -d "$REPLICATION host=${1%:*} port=${1##*:} dbname=replication replication=true application_name=failover-guard") || return 0
  echo "$(head -n 1 <<<"$reply" | cut -d ' ' -f 1,2) ${reply##*$'\n'} $1"
}

examine_peers() {
  local peer peer_system peer_timeline peer_read_only own harmless=0
  fact[successor]='' fact[all_peers]=''
  read_control || return 0
  own=$(own_timeline)
  while read -r peer_system peer_timeline peer_read_only peer; do
    [ "$peer_system" = "$(control 'Database system identifier')" ] || continue
    if ((peer_timeline > own)); then
      [ "$peer_read_only" = on ] || fact[successor]=$peer
      if is fence guard && ! has later_peer && write_file "$state.guard" "$guarded_list"$'\n'"$peer"; then fact[later_peer]=$peer; fi
    elif ((peer_timeline < own)) || [ "$peer_read_only" = on ]; then
      harmless=$((harmless + 1))
    fi
  done < <(for peer in "${peers[@]}"; do identify_peer "$peer" & done; wait)
  ((harmless < ${#peers[@]})) || fact[all_peers]=yes
}

# A new connection for each poll would fill the server's log.
open_session() { # SOCKET_DIRECTORY
  local directory=$1
  [[ $directory == [/@]* || -z $directory ]] || directory=$DATA/$directory
  # shellcheck disable=SC2034 # only its descriptors are used
  coproc client {
    PGAPPNAME=failover-guard PGOPTIONS='-c search_path=pg_catalog -c log_statement=none -c log_min_duration_statement=-1 -c jit=off' \
      exec psql -w -XAtq -F ' ' -v ON_ERROR_STOP=1 -h "$directory" -p "$port" -d postgres 2>/dev/null
  }
  session=$! session_output=${client[0]-} session_input=${client[1]-}
}

close_session() {
  [ -n "$session" ] || return 0
  kill "$session" 2>/dev/null
  wait "$session" 2>/dev/null
  session=''
}

# A client that cancels its wait for a standby gets a success for its commit. Behind the fence, that session is
# ended instead, and gets an error.
poll_statement() {
  local names="current_setting('synchronous_standby_names')" waiting='count(*)'
  ! is fence guard || names="'$guarded_list'::text" waiting='count(pg_terminate_backend(pid))'
  statement="SELECT pg_is_in_recovery(), names <> '', CASE WHEN pg_is_in_recovery() THEN 0 ELSE pg_current_wal_flush_lsn() - '0/0' END,
    coalesce((SELECT flush_lsn - '0/0' FROM pg_stat_replication WHERE flush_lsn IS NOT NULL
        AND ARRAY['*', lower(application_name)] && array_remove(regexp_split_to_array(lower(names), E'\\\\s*[(),\"]+\\\\s*'), '')
      ORDER BY 1 DESC OFFSET coalesce(substring(names FROM '([1-9][0-9]*) *[(]')::int, 1) - 1 LIMIT 1), 0),
    (SELECT count(*) FROM pg_stat_replication WHERE state IN ('streaming', 'catchup') AND replay_lsn IS NOT NULL
      AND pid NOT IN (SELECT pid FROM pg_stat_activity WHERE datid IS NOT NULL)),
    (SELECT $waiting FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND backend_type = 'client backend'
      AND application_name !~ '^failover-dashboard'),
    (SELECT count(DISTINCT client_addr) FROM pg_stat_activity
      WHERE application_name = 'failover-dashboard' AND state_change > now() - interval '$stall_seconds s')
    FROM (SELECT $names AS names) list;"
}

# Succeeds if the server responded.
examine_replication() { # SOCKET_DIRECTORY
  local statement recovering synchronous written confirmed standbys waiting instances
  if [ -z "$session" ]; then
    ((now >= next_login)) || return
    next_login=$((now + 5))
    open_session "$1"
  fi
  poll_statement
  if ! { echo "$statement" >&"$session_input" &&
    read -r -t 3 -u "$session_output" recovering synchronous written confirmed standbys waiting instances; } 2>/dev/null; then
    close_session
    return 1
  fi
  [ "$recovering" = f ] || fact[role]=standby
  [ "$synchronous" = f ] || fact[synchronous]=yes
  ((standbys == 0)) || fact[streaming]=yes
  # An instance in the same isolated region keeps probing, but is not the leader.
  ((instances <= most_instances)) || most_instances=$instances
  ((instances * 2 <= most_instances)) || fact[contact]=yes
  if has synchronous && ((confirmed >= ${last_written:-$written})); then fact[confirmed]=yes; fi
  if ! has synchronous || ((confirmed >= written || confirmed > last_confirmed)); then
    progressed=$now commit_waited=''
  elif ((waiting > 0)); then
    commit_waited=yes
  fi
  [ -z "$commit_waited" ] || ((now - progressed < stall_seconds)) || fact[stalled]=yes
  last_written=$written last_confirmed=$confirmed
}

# Uses no external program while nothing is wrong, because it runs every second.
examine_guarded_server() {
  local lock_file=() saved=()
  fact[role]='' fact[synchronous]='' fact[confirmed]='' fact[stalled]='' fact[streaming]='' fact[contact]='' fact[expired]=''
  mapfile -t lock_file 2>/dev/null <"$DATA/postmaster.pid"
  # pg_upgrade uses another port. A session would delay a smart shutdown.
  if [[ ${lock_file[7]-} =~ ^(ready|standby) && ${lock_file[3]} == "$port" && /proc/${lock_file[0]}/cwd -ef $DATA ]]; then
    fact[role]=primary
    [[ ! -e $DATA/standby.signal && ! -e $DATA/recovery.signal ]] || fact[role]=standby
  fi
  fence_kind
  mapfile -t saved 2>/dev/null <"$state.guard"
  guarded_list=${saved[0]-} fact[later_peer]=${saved[1]-}
  if ! is role primary || is fence other; then
    close_session
    next_login=0 next_survey=0 last_written='' last_confirmed=0 progressed=$now commit_waited='' fact[successor]='' fact[all_peers]=''
  elif ! examine_replication "${lock_file[4]}" && is fence none; then
    fact[role]='' # the facts are too few to fence it
  fi
  if ! is role primary || ! is fence guard; then fenced_since=$now; fi
  ((now - fenced_since < GUARD_SECONDS)) || fact[expired]=yes
}

# Handles a fence that was removed or replaced by someone else.
follow_fence() {
  if is fence guard; then
    was_fenced=yes
  elif has role && [[ -n $was_fenced || -e $state.guard ]]; then
    was_fenced='' most_instances=0 fact[overruled]=yes
    # A user who only replaced synchronous_standby_names expects writes too.
    if is fence none && [ -e "$state.guard" ]; then remove_guard_fence; else remove "$state.guard"; fi
  elif has contact || { [ "$progressed" = "$now" ] && ! has successor; }; then
    fact[overruled]=''
  fi
}

guard() {
  local now peers session='' session_input session_output guarded_list last_reason='' was_fenced='' idle
  local most_instances=0 next_login=0 next_survey=0 last_written='' last_confirmed=0 progressed=0 commit_waited='' fenced_since
  mapfile -t peers < <(other_peers)
  exec 8>>"$state.guard-lock" {idle}<> <(:)
  flock -w 5 8 || refuse 'the guard is already running' 1
  # A failed step must not end the guard, because only the guard or an instance removes its fence.
  set +e
  trap : PIPE
  IFS=. read -r fenced_since _ </proc/uptime
  while true; do
    IFS=. read -r now _ </proc/uptime # the clock often jumps after a boot
    examine_guarded_server
    if is role primary && { is fence guard || { is fence none && ! has contact; }; }; then
      if ((now >= next_survey)) || has stalled || { is fence guard && ! has later_peer; }; then
        examine_peers
        next_survey=$((now + 5))
      fi
    fi
    follow_fence
    choose_guard_action
    case $action in
      fence) ((${#peers[@]} > 0)) && write_guard_fence && echo "Fenced the server, because $reason." ;;
      unfence) remove_guard_fence && was_fenced='' && echo "Removed the fence, because $reason." ;;
      keep) [ "$reason" = "$last_reason" ] || echo "The server stays fenced, because $reason. To override that, run: failover-host $port unfence" ;;
    esac
    last_reason=$reason
    read -r -t 1 -u "$idle"
  done
}

### Generated from src/main/rejoin/main.sh by assemble.sh
# Gathers the facts, chooses an action and carries it out.

product_version=0.3.0
dry_run='' required='' restart_on_failure=''

parse_arguments() {
  if [ "${1-}" = --dry-run ]; then dry_run=yes; shift; fi
  while [ $# -gt 3 ]; do
    if [ "${*: -1}" = --dry-run ]; then
      dry_run=yes
      set -- "${@:1:$#-1}"
    # Failover Dashboard appends these two arguments. Older versions of this script, which lack the feature, reject them.
    elif [[ ${*: -2} =~ ^--require\ (save-diverged|base-backup|stop-first|clean-stop|prepared-stop)$ ]]; then
      required=${BASH_REMATCH[1]}
      set -- "${@:1:$#-2}"
    else
      break
    fi
  done
  [[ ($# == 3 || $# == 4) && " $*" != *' -'* ]] || die "usage: $0 NODE PRIMARY_HOST PRIMARY_PORT [APPLICATION_NAME] [--dry-run]"
  node=$1
  set_source "$2" "$3" "${4:-$node}"
  case $required in
    base-backup) fact[request]=rebuild rebuild=yes ;;
    stop-first) fact[request]=stop-first ;;
    *) fact[request]=rejoin ;;
  esac
}

# For runs that hold no lock.
use_temporary_scratch() {
  scratch=$(as_postgres mktemp -d)
  trap 'remove "$scratch"' EXIT
}

print_plan() {
  use_temporary_scratch
  examine_servers
  plan_rejoin
  say "action: $action, because $reason"
  [[ $action != copy || $old_data != unique ]] || say 'the previous data, or its diverged WAL, would be kept'
  [[ ! $action =~ ^(refuse|wait)$ ]]
}

require_quiesced() {
  if ! is_running || [[ $(configured synchronous_standby_names) != *'failover-dashboard: nobody, term'* ]]; then
    fail "no switchover has stopped writes on $DATA."
  fi
}

# The lock is free during the wait, so that a lost connection cannot block a rejoin.
await_stop_request() {
  local request
  trap - EXIT
  flock -u 9
  say 'ready to stop'
  { read -r -t 600 -u 7 request && [ "$request" = stop ]; } || fail 'the switchover did not request the stop.'
  flock -n 9 || fail "another rejoin.sh is running on $DATA."
  trap clean_up EXIT
  require_quiesced
}

is_canceled() { read -r -t 0 -u 7 && read -r -u 7 && [ "$REPLY" = cancel ]; }

await_promotion() {
  local deadline failures=0
  for ((deadline = SECONDS + 30; SECONDS < deadline && failures < 3; )); do
    exec 8< <(exec 9<&-; identify)
    while sleep 0.2; do
      ! is_canceled || return 1
      ! read -r -t 0 -u 8 || break
    done
    if read -r -u 8 _ timeline _; then ((timeline <= $(own_timeline))) || return 0; else failures=$((failures + 1)); fi
  done
  return 1
}

# Stops the primary of a switchover while the target still streams, so that it needs no rewind. Failover Dashboard may
# fail before the promotion, so this script starts the server again in that case. It is then still fenced.
# With prepared-stop, the checks run while clients still write, and "stop" or "cancel" follows on standard input.
stop_for_switchover() {
  if [ "$required" = prepared-stop ]; then exec 7<&0 </dev/null; else exec 7</dev/null; require_quiesced; fi
  exec 8< <(identify)
  read_control
  [ -n "$dry_run" ] || use_systemd || fail "$(sudo_error)."
  read -r system timeline _ <&8 || fail "$(connection_error)."
  exec 8<&-
  [ "$system" = "$(control 'Database system identifier')" ] || fail "$primary belongs to another cluster."
  if [ -n "$dry_run" ]; then say 'action: stop, because a switchover has stopped writes'; return; fi
  [ "$required" = clean-stop ] || await_stop_request
  trap '' HUP
  exec >/dev/null 2>&1 # a closed connection must not end the script
  stop_keeping_wal
  read_control
  shutdown_position | as_postgres tee "$state.stopped" || true
  ! await_promotion || return 0
  start_server 7<&- 8<&-
  return 1
}

# Runs at every exit. It prints nothing, because Failover Dashboard shows the last line as the cause.
clean_up() {
  set +e
  exec >/dev/null 2>&1
  remove_temporary_settings
  [[ ${#places[@]} == 0 || -e $state/.install ]] || remove_staging
  ! is_new_host || as_postgres rmdir "$DATA/pg_wal" # it would override WAL_DIRECTORY in the next run
  remove "$scratch"
  [ -z "$restart_on_failure" ] || { start_server && remove "$state"; }
}

# What an interrupted run has saved is valid until the server starts again.
recover_from_interruption() {
  [ "$state" -nt "$DATA/postmaster.opts" ] || is_marked || remove "$state"
  discard_installation
  [ -e "$state/.install" ] || remove "$DATA"{,/pg_wal,/pg_tblspc/*}/.rejoin-{new,ready,gone}
  is_new_host || restore_saved_configuration
  remove_temporary_settings
  remove "$scratch"
}

stop_for_rejoin() {
  use_systemd || say "warning: $(sudo_error), so the server will run outside systemd. Add the sudo rule from the manual."
  stop_keeping_wal
  outcome='The server was stopped.'
}

# Stops the server, and examines it again if it has changed since the plan.
stop_and_replan() {
  local was_running
  was_running=$(! is_running || echo yes)
  stop_for_rejoin
  outcome='The server stays stopped.'
  [ -n "$was_running" ] || return 0
  if ! identify >/dev/null; then
    # A replaced primary would write, archive and recycle WAL again.
    if is role primary && is later_timeline source; then fail "$(connection_error)."; fi
    start_server
    die "$primary stopped responding when the local server stopped. The local server was restarted. Check that they are not the same server."
  fi
  if is request rebuild && is role standby && is data usable; then
    restart_on_failure=yes outcome='The standby is started again with its previous data.'
  fi
  plan_rejoin
}

# Saves and archives the WAL that only this server has.
preserve_wal() {
  saved_link=$state/.saved-$timeline # a retry reuses it, unless another failover has moved the fork
  if is data usable && ! is_unstarted_copy; then
    withhold_abandoned_wal
    [[ -z $fork || -e $saved_link ]] || { [ "$action" = follow ] && was_stopped_for_switchover; } || save_diverged
    archive_rest
    if is history diverged; then
      if [ -e "$saved_link/no-rewind" ]; then set_conflict "$(cat "$saved_link/no-rewind")"; else fact[saved]=yes; fi
    fi
  fi
  [ ! -e "$saved_link" ] || send_report
}

follow() {
  say "$reason"
  # As pg_rewind does: nothing would advance these slots.
  ! is role primary || as_postgres find "$DATA/pg_replslot/" -mindepth 1 -delete
  withhold_abandoned_wal
  # A primary's timeline has no WAL beyond its shutdown checkpoint.
  { is role primary && ((timeline == $(own_timeline) + 1)); } || prepare_timeline_switches
  configure_standby
}

finish() {
  [ "$data_source" = backup ] || start_or_explain "$node"
  [ ! -e "$state/.archived" ] || as_postgres cat "$state/.archived"
  remove "$state" "$state.stopped"
  case $data_source in
    backup) say 'data source: the backup (RESTORE)' ;;
    primary) say "data source: the primary (pg_basebackup)${restore_error:+, because $restore_error}" ;;
  esac
  say "$node is a standby of $primary"
}

rejoin() {
  recover_from_interruption
  as_postgres mkdir -m 700 "$scratch"
  remember_wal_directory
  SLOT=${SLOT:-$(configured primary_slot_name)}
  while true; do
    examine_servers
    plan_rejoin
    [[ $action =~ ^(stop|resume)$ ]] || break
    say "$reason"
    stop_for_rejoin
    [ "$action" = stop ] || complete_installation
  done
  # A former primary stops even if its rewind must wait, because it would archive abandoned WAL and recycle needed WAL.
  if [ "$action" = wait ] && is role standby; then fail "$reason."; fi
  [ "$action" = refuse ] || stop_and_replan
  [ "$action" != refuse ] || fail "$reason."
  as_postgres mkdir -p -m 700 "$state"
  [ -z "$SLOT" ] || reserve_wal
  preserve_wal
  choose_action
  case $action in
    follow) follow ;;
    rewind) rewind; choose_action ;;
  esac
  case $action in
    refuse | wait) fail "$reason." ;;
    copy) say "$reason. A base backup is required."; replace_data ;;
  esac
  finish
}

if (return 0 2>/dev/null); then return; fi # failover-host.sh and the tests load the functions

protect_shared_memory
if [ "$*" = --version ]; then echo "Failover Dashboard $product_version"; exit; fi
parse_arguments "$@"
find_server
if [ -z "$dry_run" ]; then
  lock_data
  scratch=$state.scratch
  trap clean_up EXIT
fi
if [[ $required == *-stop ]]; then
  stop_for_switchover
elif [ -n "$dry_run" ]; then
  print_plan
else
  rejoin
fi
