# shellcheck shell=bash
# The steps of `failover setup --rotate-passwords` on one host. HASHES has SQL rows of a role's name and its new hash.
# shellcheck source=modules/client/src/main/resources/org/failoverdashboard/client/setup/server.sh
. server.sh
# shellcheck source=modules/client/src/main/resources/org/failoverdashboard/client/setup/edit.sh
. edit.sh

alter() { sql <<<"BEGIN; SELECT format('ALTER ROLE %I PASSWORD %L', name, hash) FROM (VALUES ${HASHES:?}) new (name, hash) \gexec
  COMMIT;"; }

await_replay() {
  local deadline=$((SECONDS + ${WAIT_SECONDS:?}))
  until [ "$(sql <<<"SELECT count(*) FROM (VALUES ${HASHES:?} EXCEPT SELECT rolname::text, rolpassword FROM pg_authid) missing")" = 0 ]; do
    ((SECONDS < deadline)) || die 'The server does not have the new passwords.'
    is_running || die 'The server is stopped.'
    sleep 0.1
  done
}

main() {
  case $1 in
    store) backup_suffix='' && store_passwords ;; # a copy would keep the old passwords
    alter) alter ;;
    await) await_replay ;;
  esac
}
