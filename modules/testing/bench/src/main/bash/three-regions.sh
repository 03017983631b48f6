#!/usr/bin/env bash
# The hosts and network of ./failover bench three-regions.
# Region N is a network namespace with the address 10.0.N.2.
# The benchmark runs in the namespace that routes between them, so its clients also reach an isolated region.
set -euo pipefail

script=$(readlink -f "$0")
repository=${script%/modules/*}
die() { echo "$*" >&2; exit 1; }

# sandbox FAILOVER bench three-regions OPTION...: runs the command in new namespaces. The host's network is unchanged, and no process outlives it.
if [ "$1" = sandbox ]; then
  PATH=$PATH:/usr/sbin:$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)
  programs='etcd patroni' packages='etcd-server patroni python3-etcd'
  export CONTROL_PLANE=patroni ELECTIONS=
  case ${*//=/ } in
    *'--scenario elections'*) CONTROL_PLANE=group ELECTIONS=yes programs=pg_rewind packages= ;;
    *'--scenario rewind'* | *'--scenario clean-stop'* | *'--scenario archiving'*) programs='ssh sshd' packages=openssh-server ;;
    *'--control-plane group'*) CONTROL_PLANE=group programs=pg_rewind packages= ;;
  esac
  for program in unshare ip nft openssl initdb redis-server $programs; do
    command -v "$program" >/dev/null || die "This benchmark needs $program on the PATH. On Debian 13, install:" \
      "iproute2 nftables postgresql redis-server $packages"
  done
  [[ $programs != *patroni || $(patroni --version) != 'patroni '[0-3].* ]] ||
    die "This benchmark needs Patroni 4 or newer. Install it with: pipx install 'patroni[etcd3,psycopg2-binary]'"
  export THREE_REGIONS=$repository/target/bench/three-regions
  mkdir -p "$repository/target/bench"
  exec 9>"$THREE_REGIONS.lock"
  flock -n 9 || die "This benchmark is already running in $repository."
  rm -rf "$THREE_REGIONS"
  mkdir -p "$THREE_REGIONS"/region{1,2,3}
  exec unshare --map-root-user --net --ipc --pid --mount-proc --fork --kill-child "$script" init "${@:2}"
fi

cd "${THREE_REGIONS:?Run ./failover bench three-regions}"
export HOSTS=10.0.1.2,10.0.2.2,10.0.3.2 PGUSER=postgres PGPASSWORD=three-regions-bench
export {POSTGRES,REPLICATION,REST_API,PEER,REDIS,FAILOVER_DB,FAILOVER_DB_OWNER,FAILOVER_ADMIN,FAILOVER_METRICS}_PASSWORD=three-regions-bench
export HOST=10.0.${2-}.2 DATA=$THREE_REGIONS/region${2-}
region=region${2-}

# PostgreSQL refuses to run as root. Servers have a lower priority than the packet delay, so that load adds no latency.
as_user=(nice -n $((10 - $(nice))) nsenter "--net=/run/netns/$region" unshare --map-user=65534 --map-group=65534)

start_node() {
  rm -f "$DATA/cluster$1/postmaster.pid"
  "${as_user[@]}" pg_ctl -s -D "$DATA/cluster$1" -l "$DATA/cluster$1.log" -o "-c cluster_name=$region" start
}

# clone_node CLUSTER PRIMARY_HOST: copies within the primary's region, because the copy is not measured.
clone_node() {
  rm -rf "$DATA/cluster$1"
  nsenter "--net=/run/netns/region${2:5:1}" pg_basebackup -h "$2" -p "620$1" -U replicator -D "$DATA/cluster$1" \
    --checkpoint=fast --no-sync
  echo "primary_conninfo = '$(conninfo "$1" "$2" "$region")'" >"$DATA/cluster$1/postgresql.auto.conf"
  touch "$DATA/cluster$1/standby.signal"
  start_node "$1"
}

# conninfo CLUSTER PRIMARY_HOST STANDBY
conninfo() { echo "host=$2 port=620$1 user=replicator password=$PGPASSWORD sslmode=require application_name=$3"; }

# run_java MODULE CLASS ARGUMENT...: replaces this shell with Java in the region, with the options of a release.
# It bypasses ./failover, which would rebuild if a file changed during the run.
run_java() {
  local target=$repository/modules/$1/target
  touch "$DATA/failover.conf"
  FAILOVER_SECRET_KEY=$(printf %32s bench | base64) FAILOVER_INSTANCE=$region FAILOVER_INSTANCE_REGION=$region \
    FAILOVER_HTTP_HOST='*' FAILOVER_HTTP_PORT=9080 FAILOVER_TUNING=small FAILOVER_CONF=$DATA PATH=$PATH:${script%/*} \
    exec nice nsenter "--net=/run/netns/$region" "$JAVA_HOME/bin/java" --enable-native-access=ALL-UNNAMED \
    -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xms16m --sun-misc-unsafe-memory-access=allow \
    "-Dfailover.repository=$repository" -cp "$target/classes:$target/lib/*" "org.failoverdashboard.$2" "${@:3}"
}

run_failover() { run_java launcher launcher.Main "$@" --data "$DATA/instance"; }

start_instance() {
  case $ELECTIONS/$CONTROL_PLANE in
    yes/*) run_java testing/bench bench.regions.WritingGroupMember "$DATA/instance" ;;
    */group) run_failover start ;;
    *) run_failover serve ;;
  esac >>"$DATA/instance.log" 2>&1 &
  echo $! >"$DATA/instance.pid"
}

instance_runs() { [ -e "$DATA/instance.pid" ] && kill -0 "$(cat "$DATA/instance.pid")" 2>/dev/null; }

signal_region() { ip netns pids "$region" | xargs -r kill "-$1" || true; }

# eventually FAILURE COMMAND...
eventually() {
  until "${@:2}"; do
    [ $SECONDS -lt 30 ] || die "The fault was not injected: $1."
    sleep 0.05
  done
}

instance_exited() { ! instance_runs; }
control_postmaster() { head -n 1 "$DATA/instance/group/postgres/postmaster.pid"; }
kill_control_postmaster() { kill -KILL "$(control_postmaster)"; }

# The newest rule comes first, so that it counts packets that an older one would also drop.
drop() { echo "insert rule ip regions faults $* counter drop comment \"$region\";"; }
has_dropped() { [[ $(nft list chain ip regions faults) =~ bytes\ [1-9][0-9]*\ drop\ comment\ \"$region ]]; }

rejoin_command="three-regions.sh rejoin {node} {primary_host} {primary_port}"

# A member runs its control plane and its instance in one process.
if [ "$CONTROL_PLANE" = group ]; then
  case $1 in
    enroll)
      [ "$2" != 1 ] || run_failover group create --address "$HOST" --no-start >/dev/null
      until invitation=$("$script" invite 1); do # The first member may still be starting.
        [ $SECONDS -lt 120 ] || die "The first member gave no join token."
        sleep 1
      done
      run_failover group join --no-start <<<"$(grep -o 'fd1[^ ]*' <<<"$invitation")"
      ;;
    invite) run_failover group invite ;;
    start-control-plane) exit ;;
    start-instance)
      while [ -e "$DATA/stopping" ] && instance_runs; do sleep 0.1; done
      rm -f "$DATA/stopping"
      instance_runs || FAILOVER_REJOIN_COMMAND=$rejoin_command start_instance
      exit
      ;;
    stop-control-plane) touch "$DATA/stopping" && exec kill "$(cat "$DATA/instance.pid")" ;;
    kill | kill-instance) touch "$DATA/stopping" ;;
    switch-control-primary) run_failover group switchover "$region" ;;
    kill-postgres) eventually "PostgreSQL does not run" kill_control_postmaster && exit ;;
    crash-control-primary) # With unsent WAL, it is elected again.
      pid=$(control_postmaster)
      pkill -STOP -P "$pid" -f walsender
      sleep 0.3
      kill -STOP "$pid"
      pkill -KILL -P "$pid"
      kill -KILL "$pid"
      exit
      ;;
    lose-data) exec rm -r "$DATA/instance/group/postgres" ;;
  esac
fi

case $1 in
  init)
    mount -t tmpfs tmpfs /run
    mount -t tmpfs tmpfs /dev/shm
    ip link set lo up
    echo 1 >/proc/sys/net/ipv4/ip_forward
    nft 'add table ip regions; add chain ip regions faults { type filter hook forward priority 0; }'
    for n in 1 2 3; do
      ip netns add region$n
      ip link add name region$n type veth peer name eth0 netns region$n
      ip address add 10.0.$n.1/24 dev region$n
      ip link set region$n up
      printf '%s\n' "link set lo up" "address add 10.0.$n.2/24 dev eth0" "link set eth0 up" "route add default via 10.0.$n.1" |
        nsenter --net=/run/netns/region$n ip -batch -
    done
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=node -keyout "$THREE_REGIONS/node.key" \
      -days 365 -addext "subjectAltName=IP:${HOSTS//,/,IP:}" -out "$THREE_REGIONS/node.crt" 2>/dev/null
    # This shell stays process 1, to reap killed servers.
    "${@:2}" || exit
    for n in 1 2 3; do "$script" kill $n 2>/dev/null; done
    rm -rf "$THREE_REGIONS"/region?/{cluster?,patroni,etcd,control,instance/group/postgres}
    ;;
  delay) # Routes the packets between regions through the benchmark's TUN device.
    ip link set delay txqueuelen 20000 up
    ip route add default dev delay table 8
    for filter in /proc/sys/net/ipv4/conf/*/rp_filter; do echo 0 >"$filter"; done
    for n in 1 2 3; do ip rule add iif region$n table 8; done
    ;;
  create-cluster) # Cluster N starts with its primary in region N.
    rm -rf "$DATA/cluster$2"
    "${as_user[@]}" initdb -D "$DATA/cluster$2" -U postgres -A trust --no-sync
    printf '%s\n' "host all postgres all trust" "hostssl "{all,replication}" all all scram-sha-256" >"$DATA/cluster$2/pg_hba.conf"
    printf '%s\n' "listen_addresses = '*'" "port = 620$2" "unix_socket_directories = ''" "shared_buffers = 16MB" \
      "wal_keep_size = 256MB" "wal_log_hints = on" "ssl = on" "ssl_cert_file = '$THREE_REGIONS/node.crt'" \
      "ssl_key_file = '$THREE_REGIONS/node.key'" >>"$DATA/cluster$2/postgresql.conf"
    start_node "$2"
    psql -Xq -v ON_ERROR_STOP=1 -h "$HOST" -p "620$2" -f "$repository/modules/regions/src/main/sql/roles.sql" -f - <<SQL
CREATE ROLE failover LOGIN REPLICATION PASSWORD '$PGPASSWORD' CONNECTION LIMIT 20 IN ROLE failover_act;
CREATE ROLE replicator LOGIN REPLICATION PASSWORD '$PGPASSWORD';
CREATE ROLE client LOGIN PASSWORD '$PGPASSWORD';
CREATE TABLE direct_write (id bigint PRIMARY KEY);
GRANT ALL ON direct_write TO client;
SQL
    for n in 1 2 3; do [ $n = "$2" ] || "$script" clone $n "$2" "$HOST"; done
    ;;
  clone)
    "${as_user[@]}" pg_ctl -s -D "$DATA/cluster$3" -m immediate stop || true
    touch "$DATA/cluster$3.cloning"
    clone_node "$3" "$4"
    rm "$DATA/cluster$3.cloning"
    ;;
  rejoin) # rejoin NODE PRIMARY_HOST PORT: like SSH, it fails unless the calling instance can reach the node.
    # A copy fails if its source is promoted meanwhile, and leaves the node stopped.
    pg_isready -h "10.0.${2#region}.2" -p "$4" || [ -e "$THREE_REGIONS/$2/cluster${4#620}.cloning" ]
    exec "$script" clone "${2#region}" "${4#620}" "$3"
    ;;
  crash-node)
    pid=$(head -n 1 "$DATA/cluster$2/postmaster.pid")
    kill -STOP "$pid"
    pkill -KILL -P "$pid"
    kill -KILL "$pid"
    ;;
  start-node) start_node "$2" ;;
  start-nodes) for n in 1 2 3; do start_node $n; done ;;
  start-control-plane)
    for service in etcd patroni redis sentinel; do
      "${as_user[@]}" "$repository/modules/deployment/three-regions/control-plane.sh" $service >>"$DATA/$service.log" 2>&1 &
      echo $!
    done >"$DATA/control-plane.pids"
    ;;
  stop-control-plane) xargs kill <"$DATA/control-plane.pids" ;;
  start-instance)
    FAILOVER_DB_HOST=$HOSTS FAILOVER_DB_OWNER_USER=failover_owner \
      FAILOVER_REDIS_URL=sentinel://:$REDIS_PASSWORD@$HOSTS/failover \
      FAILOVER_REJOIN_COMMAND=$rejoin_command start_instance
    ;;
  start-single-instance)
    "${as_user[@]}" initdb -D "$DATA/control" -U failover -A trust -E UTF8 --no-sync
    "${as_user[@]}" pg_ctl -s -D "$DATA/control" -l "$DATA/control.log" -o "-k ''" start
    "${as_user[@]}" createdb -h 127.0.0.1 -U failover failover
    "${as_user[@]}" redis-server --daemonize yes --save '' --dir "$DATA"
    FAILOVER_DB_HOST=127.0.0.1 FAILOVER_REDIS_URL=redis://127.0.0.1 \
      FAILOVER_REJOIN_COMMAND="three-regions.sh ssh {node_host} {node} {primary_host} {primary_port} {script_options}" start_instance
    ;;
  use-cubic) ip -n "$region" route replace default via "10.0.$2.1" congctl cubic ;;
  start-sshd) # Serves rejoin.sh for cluster 2.
    if [ ! -e "$THREE_REGIONS/ssh" ]; then
      ssh-keygen -q -t ed25519 -N '' -f "$THREE_REGIONS/ssh"
      printf '%s\n' "root:x:0:0::$THREE_REGIONS:/bin/bash" "bench:x:65534:65534::$THREE_REGIONS:/bin/bash" >"$THREE_REGIONS/passwd"
      mount --bind "$THREE_REGIONS/passwd" /etc/passwd
      cp "$repository/modules/failover/target/scripts/rejoin.sh" "$THREE_REGIONS/"
    fi
    printf '%s=%q\n' DATA "$DATA/cluster2" BIN "$(dirname "$(readlink -f "$(command -v initdb)")")" REWIND user=postgres \
      REPLICATION "user=replicator password=$PGPASSWORD sslmode=require" >"$DATA/rejoin.conf"
    "${as_user[@]}" "$(command -v sshd)" -f /dev/null -p 2222 -h "$THREE_REGIONS/ssh" -E "$DATA/sshd.log" -o PidFile=none -o StrictModes=no \
      -o AuthorizedKeysFile=ssh.pub -o "SetEnv=\"FAILOVER_REJOIN_CONF=$DATA/rejoin.conf\""
    ;;
  ssh)
    [[ ! -e $THREE_REGIONS/no-stop || $* != *-stop ]] || die "this scenario leaves the primary running"
    exec ssh -q -F /dev/null -p 2222 -i "$THREE_REGIONS/ssh" -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null \
      "bench@$2" bash rejoin.sh "${@:3}"
    ;;
  forbid-stop) touch "$THREE_REGIONS/no-stop" ;;
  allow-stop) rm -f "$THREE_REGIONS/no-stop" ;;
  enable-archiving) printf '%s\n' 'archive_mode = on' "archive_command = 'true'" >>"$DATA/cluster2/postgresql.conf" ;;
  suspend-instance)
    pid=$(cat "$DATA/instance.pid")
    [ "$CONTROL_PLANE" != group ] || pid=$(pgrep -x java -P "$pid")
    kill -STOP "$pid"
    sleep 6
    kill -CONT "$pid"
    ;;
  kill-instance) kill -KILL "$(cat "$DATA/instance.pid")" ;;
  kill) while pids=$(ip netns pids "$region") && [ -n "$pids" ]; do xargs kill -KILL <<<"$pids" || true; done ;;
  isolate) nft "$(drop iifname "$region") $(drop oifname "$region")" ;;
  block-control-database) nft "add rule ip regions faults iifname $region tcp dport { 5432, 9470 } drop" ;;
  split) nft "$(drop ip saddr "$HOST" ip daddr "10.0.$(($2 % 3 + 1)).2")" ;;
  require-instance) instance_runs || die "The fault was not injected: the instance had already exited." ;;
  await-drop) eventually "no packet was dropped" has_dropped ;;
  await-exit) eventually "the instance still runs" instance_exited ;;
  await-frozen) eventually "the instance still runs" grep -q '(stopped)' "/proc/$(cat "$DATA/instance.pid")/status" ;;
  freeze) signal_region STOP ;;
  resume) signal_region CONT ;;
  reconnect) nft flush chain ip regions faults ;;
  *) die "Unknown command '$1'." ;;
esac
