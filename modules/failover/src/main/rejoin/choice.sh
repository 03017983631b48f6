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
