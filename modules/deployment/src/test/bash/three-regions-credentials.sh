#!/usr/bin/env bash
# three-regions-credentials.sh DIRECTORY: upgrades etcd members and Sentinels that have no credentials, one region at a
# time, and checks that they keep working and refuse strangers. Run it as process 1 of new network and mount namespaces.
set -euo pipefail
control_plane=$(readlink -f "${0%/*}/../../../three-regions/control-plane.sh")
cd "$1"
export HOSTS=10.0.0.1,10.0.0.2,10.0.0.3 PEER_PASSWORD=peer REDIS_PASSWORD=redis
pids=()

inside() { nsenter "--net=/run/netns/region$1" "${@:2}"; }

# eventually COMMAND...
eventually() {
  local deadline=$((SECONDS + 40))
  until "$@"; do
    ((SECONDS < deadline)) || { echo "Timed out: $*" && tail -n 20 ./*.log && exit 1; }
    sleep 0.3
  done
}

commits() { [[ $(inside "$1" curl -sm 2 127.0.0.1:2379/v3/kv/put -d '{"key":"YQ=="}') == *revision* ]]; }
all_commit() { commits 1 && commits 2 && commits 3; }
sentinel_says() { [[ $(inside 2 redis-cli -h 10.0.0.1 -p 26379 "${@:2}" 2>&1) == *$1* ]]; }

start() { # REGION SERVICE
  HOST=10.0.0.$1 DATA=$PWD/$1 nsenter "--net=/run/netns/region$1" "$control_plane" "$2" >>"$1.log" 2>&1 &
}

restart_etcd() {
  kill "${pids[$1]}"
  wait "${pids[$1]}" || true
  start "$1" etcd
  pids[$1]=$!
}

mount -t tmpfs tmpfs /run
ip link add regions up type bridge
for n in 1 2 3; do
  ip netns add region$n
  ip link add region$n up master regions type veth peer name eth0 netns region$n
  printf '%s\n' 'link set lo up' "address add 10.0.0.$n/24 dev eth0" 'link set eth0 up' | inside $n ip -batch -
  mkdir -p $n/sentinel
  printf '%s\n' 'sentinel monitor failover 10.0.0.1 6379 2' 'sentinel auth-pass failover redis' \
    'user default on nopass ~* &* +@all' >$n/sentinel/redis.conf
  nsenter --net=/run/netns/region$n etcd --name control$n --data-dir $n/etcd --pre-vote \
    --listen-peer-urls http://10.0.0.$n:2380 --initial-advertise-peer-urls http://10.0.0.$n:2380 \
    --initial-cluster control1=http://10.0.0.1:2380,control2=http://10.0.0.2:2380,control3=http://10.0.0.3:2380 >>$n.log 2>&1 &
  pids[n]=$!
done
eventually all_commit

for n in 1 2 3; do
  start $n redis
  start $n sentinel
  restart_etcd $n
  eventually test -e $n/etcd-tls/in-use
  eventually all_commit
done

eventually sentinel_says NOAUTH ping
REDISCLI_AUTH=$REDIS_PASSWORD eventually sentinel_says '3 usable' sentinel ckquorum failover
for scheme in http https; do
  [[ $(inside 2 curl -skm 2 $scheme://10.0.0.1:2380/members) != *peerURLs* ]] || { echo "etcd answers $scheme anonymously" && exit 1; }
done

PEER_PASSWORD=other restart_etcd 3
eventually grep -q 'unknown authority' 1.log 2.log
! commits 3
