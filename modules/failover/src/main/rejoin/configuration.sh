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

# Single-user mode rejects standby.signal. Only a server reads hba_file, so the missing file keeps one from starting as
# a primary, even if this script is killed. remove_temporary_settings undoes both.
set_standby_signal_aside() {
  add_temporary_setting "hba_file = '/rejoin.sh was interrupted/run it again'" && as_postgres mv "$DATA"/standby.signal{,.aside}
}

remove_temporary_settings() {
  local lines
  [ ! -e "$DATA/standby.signal.aside" ] || { as_postgres mv "$DATA"/standby.signal{.aside,} && "${flush[@]}" "$DATA"; } || return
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
  end_restore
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
