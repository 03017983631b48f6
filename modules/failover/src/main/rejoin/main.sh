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
    elif [[ ${*: -2} =~ ^--require\ (save-diverged|base-backup|keep-data|restore-to=[0-9-]+T[0-9:.]+Z|stop-first|clean-stop|prepared-stop)$ ]]; then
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
    # The latest backup may be from the history that a restore has abandoned.
    keep-data) fact[request]=rebuild rebuild=yes RESTORE='' ;;
    restore-to=*)
      fact[request]=rebuild rebuild=yes RESTORE=$RESTORE_TO
      restore_target=$(sed 's/.*=//; s/T/ /; s/Z/+00/' <<<"$required")
      ;;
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
  [ "$action" != copy ] || say "$(describe_copy)"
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
  take_lock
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
    [[ -z $fork || -e $saved_link || $required == keep-data ]] || { [ "$action" = follow ] && was_stopped_for_switchover; } || save_diverged
    if [ "$action" = follow ] && is role standby && read_control && ! is_standby; then plan_rejoin; fi # see is_worth_rewinding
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
  remove "$state" "$state".{stopped,passwords}
  case $data_source in
    backup) say 'data source: the backup (RESTORE)' ;;
    primary) say "data source: the primary (pg_basebackup)${restore_error:+, because $restore_error}" ;;
  esac
  say "$node is a standby of $primary"
}

rejoin() {
  recover_from_interruption
  as_postgres mkdir -m 700 "$scratch"
  if [ -n "$restore_target" ]; then
    if is_restored && is_running && [[ -e $DATA/standby.signal && $(restored_target) == "$restore_target" ]]; then replay_to_target; return; fi
    save_passwords
  fi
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
  [[ -z $SLOT || -n $restore_target ]] || reserve_wal
  preserve_wal
  choose_action
  case $action in
    follow) follow ;;
    rewind) rewind; choose_action ;;
  esac
  case $action in
    refuse | wait) fail "$reason." ;;
    copy) [ -n "$restore_target" ] || say "$reason. $(describe_copy)."; replace_data ;;
  esac
  [ -n "$restore_target" ] || finish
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
