#!/usr/bin/env bash
# control-plane.sh etcd|patroni|redis|sentinel: runs one service of one region in the foreground.
# Compose, the Helm chart and `./failover bench three-regions` all start the services with this script.
set -euo pipefail
umask 077

die() { echo "control-plane: $*" >&2; exit 1; }

: "${HOSTS:?Set HOSTS to the three hosts, separated by commas, in the same order in every region}"
: "${HOST:?Set HOST to the entry of HOSTS for this region}"
listen=${LISTEN:-$HOST}
data=${DATA:-/data}/${1-}
tls=${DATA:-/data}/etcd-tls
patroni_lock=${DATA:-/data}/patroni.lock
script=$(readlink -f "$0")
IFS=, read -ra hosts <<<"$HOSTS"
[ "${#hosts[@]}" = 3 ] || die "HOSTS must list three hosts, but is '$HOSTS'."
name='' peers=''
for number in 1 2 3; do
  [ "${hosts[number - 1]}" != "$HOST" ] || name=control$number
  peers+=${peers:+,}control$number=https://${hosts[number - 1]}:2380
done
[ -n "$name" ] || die "HOST is '$HOST', which is not in HOSTS."

# Passwords are inserted into SQL, Redis configuration and a URL, so they must need no quoting.
require_passwords() {
  local variable
  for variable; do
    [[ ${!variable-} =~ ^[A-Za-z0-9_-]+$ ]] ||
      die "Set $variable to letters, digits, - and _. Generate a value with: openssl rand -hex 24"
  done
}

# Redis and Sentinel record the current primary in their configuration, so a restart must keep it.
create_configuration() {
  mkdir -p "$data"
  [ -s "$data/redis.conf" ] || cat >"$data/redis.conf"
}

etcd_is_healthy() {
  { printf 'GET /health HTTP/1.0\r\n\r\n' >&3 && timeout 10 grep -q '"health":"true"' <&3; } 3<>/dev/tcp/127.0.0.1/2379
}

# Every host derives the same CA key from PEER_PASSWORD, so no files need to be distributed or renewed.
create_peer_certificate() {
  local address=DNS:$HOST
  [[ ! $HOST =~ ^[0-9.]+$ ]] || address=IP:$HOST
  mkdir -p "$tls"
  {
    printf '\x30\x2e\x02\x01\x00\x30\x05\x06\x03\x2b\x65\x70\x04\x22\x04\x20' # an Ed25519 key follows (RFC 8410)
    printf %s "$PEER_PASSWORD" | openssl dgst -sha256 -binary
  } | openssl pkey -inform DER -out "$tls/ca.key"
  openssl req -x509 -key "$tls/ca.key" -subj /CN=failover-control -days 36500 -out "$tls/ca.crt"
  openssl genpkey -algorithm ed25519 -out "$tls/peer.key"
  openssl req -x509 -key "$tls/peer.key" -subj "/CN=$name" -days 36500 -CA "$tls/ca.crt" -CAkey "$tls/ca.key" \
    -addext basicConstraints=CA:FALSE -addext "subjectAltName=$address" -out "$tls/peer.crt"
}

# start_etcd SCHEME. A peer's source address need not be the one in its certificate, for example behind NAT.
start_etcd() {
  etcd --name "$name" --data-dir "$data" --initial-cluster "$peers" \
    --listen-peer-urls "$1://$listen:2380" --initial-advertise-peer-urls "https://$HOST:2380" \
    --peer-cert-file "$tls/peer.crt" --peer-key-file "$tls/peer.key" --peer-trusted-ca-file "$tls/ca.crt" \
    --peer-client-cert-auth --experimental-peer-skip-client-san-verification \
    --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379 \
    --heartbeat-interval 200 --election-timeout 2000 --pre-vote --auto-compaction-retention 1 &
  etcd=$!
}

call_etcd() { # PATH JSON
  { printf 'POST /v3/%s HTTP/1.0\r\nContent-Length: %d\r\n\r\n%s' "$1" "${#2}" "$2" >&3 && timeout 10 cat <&3; } 3<>/dev/tcp/127.0.0.1/2379
}

announce_tls() {
  [[ $(call_etcd maintenance/status '{}') =~ \"member_id\":\"([0-9]+) ]] &&
    [[ $(call_etcd cluster/member/update "{\"ID\":\"${BASH_REMATCH[1]}\",\"peerURLs\":[\"https://$HOST:2380\"]}") == *'200 OK'* ]]
}

# A member that release 0.3.0 created is stored with an http URL. Changing that needs a quorum.
switch_to_tls() {
  start_etcd http
  until announce_tls 2>/dev/null; do
    kill -0 "$etcd" || die "etcd exited before it could switch to TLS. See its messages above."
    sleep 1
  done
  kill "$etcd"
  wait "$etcd" || true
}

case ${1-} in
  etcd)
    require_passwords PEER_PASSWORD
    create_peer_certificate
    # Patroni needs this member to release the leader key. A host or pod that shuts down signals both at once.
    trap 'flock -w 20 "$patroni_lock" true || echo "control-plane: Patroni is still running." >&2
      kill "$etcd"; wait; exit 0' TERM INT
    [[ ! -d $data/member || -e $tls/in-use ]] || switch_to_tls
    touch "$tls/in-use"
    start_etcd https
    wait "$etcd"
    ;;
  patroni)
    require_passwords POSTGRES_PASSWORD REPLICATION_PASSWORD REST_API_PASSWORD FAILOVER_DB_PASSWORD FAILOVER_DB_OWNER_PASSWORD
    [[ $(patroni --version) != 'patroni '[0-3].* ]] || die "Quorum commit needs Patroni 4 or newer."
    mkdir -p "$data"
    # Kubernetes makes volumes group-writable, which PostgreSQL rejects.
    [ ! -d "$data/postgres" ] || chmod 700 "$data/postgres"
    export PATRONI_NAME=$name PATRONI_POSTGRESQL_DATA_DIR=$data/postgres PATRONI_POSTGRESQL_PGPASS=$data/pgpass \
      PATRONI_POSTGRESQL_LISTEN=$listen:5432 PATRONI_POSTGRESQL_CONNECT_ADDRESS=$HOST:5432 \
      PATRONI_RESTAPI_LISTEN=$listen:8008 PATRONI_RESTAPI_CONNECT_ADDRESS=$HOST:8008 \
      PATRONI_RESTAPI_USERNAME=admin PATRONI_RESTAPI_PASSWORD=$REST_API_PASSWORD \
      PATRONI_SUPERUSER_USERNAME=postgres PATRONI_SUPERUSER_PASSWORD=$POSTGRES_PASSWORD \
      PATRONI_REPLICATION_USERNAME=replicator PATRONI_REPLICATION_PASSWORD=$REPLICATION_PASSWORD
    export PGREQUIREAUTH='!password' # an impostor at a member's address gets no password in clear text
    cd "$(dirname "$script")"
    trap 'exit 0' TERM INT
    # Patroni exits if it starts before etcd has a leader.
    until etcd_is_healthy 2>/dev/null; do
      echo "control-plane: Waiting for etcd, which needs two of the three regions."
      sleep 1
    done
    exec flock --no-fork "$patroni_lock" patroni patroni.yml
    ;;
  create-database) # Patroni calls this once, with a connection string.
    psql -Xq -v ON_ERROR_STOP=1 -d "$2" <<SQL
CREATE ROLE failover_owner LOGIN PASSWORD '$FAILOVER_DB_OWNER_PASSWORD';
CREATE ROLE failover LOGIN PASSWORD '$FAILOVER_DB_PASSWORD';
CREATE DATABASE failover OWNER failover_owner;
SQL
    ;;
  redis)
    require_passwords REDIS_PASSWORD
    create_configuration <<CONF
requirepass $REDIS_PASSWORD
masterauth $REDIS_PASSWORD
replica-announce-ip $HOST
save ""
$([ "$HOST" = "${hosts[0]}" ] || echo "replicaof ${hosts[0]} 6379")
CONF
    exec redis-server "$data/redis.conf" --bind "$listen" --dir "$data"
    ;;
  sentinel)
    require_passwords REDIS_PASSWORD
    create_configuration <<CONF
sentinel resolve-hostnames yes
sentinel announce-hostnames yes
sentinel announce-ip $HOST
sentinel monitor failover ${hosts[0]} 6379 2
sentinel auth-pass failover $REDIS_PASSWORD
sentinel down-after-milliseconds failover 3000
sentinel failover-timeout failover 10000
CONF
    # A Sentinel that ran without a password has recorded that in a user line, which would override requirepass.
    grep -q '^requirepass ' "$data/redis.conf" ||
      { sed -i '/^user default /d' "$data/redis.conf" && echo "requirepass $REDIS_PASSWORD" >>"$data/redis.conf"; }
    exec redis-server "$data/redis.conf" --sentinel --bind "$listen" --dir "$data"
    ;;
  *) die "Usage: $0 etcd|patroni|redis|sentinel" ;;
esac
