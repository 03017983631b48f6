#!/usr/bin/env bash
# The hosts, disks and network of ./failover bench campaign and loss-limit. Usage: campaign.sh COMMAND [HOST] [ARGUMENT...]
# A host has its own namespaces and an ext4 disk. Region N is 10.0.N.0/24, and its instances start at 10.0.N.2.
# The campaign runs in the namespace that routes between the hosts, so it also reaches an isolated one.
set -euo pipefail

script=$(readlink -f "$0")
repository=${script%/modules/*}
PATH=$PATH:/usr/sbin:/sbin
die() { echo "$*" >&2; exit 1; }

# sandbox COMMAND...: the machine's network and mounts are unchanged, and no process outlives the command.
if [ "$1" = sandbox ]; then
  previous='' CAMPAIGN_RELEASE=''
  for argument; do
    [[ $previous != --release && $argument != --release=* ]] || CAMPAIGN_RELEASE=$(readlink -m "${argument#--release=}")
    previous=$argument
  done
  [[ -z $CAMPAIGN_RELEASE || -x $CAMPAIGN_RELEASE/bin/failover ]] ||
    die "$CAMPAIGN_RELEASE has no bin/failover. Give --release the directory of an unpacked release."
  CAMPAIGN_HOSTS=$(mktemp -d)
  export CAMPAIGN_HOSTS CAMPAIGN_RELEASE
  setpriv --pdeathsig KILL unshare --net --ipc --pid --mount-proc --fork --kill-child=TERM setsid "$script" init "${@:2}" &
  wait $!
  exit
fi

hosts=${CAMPAIGN_HOSTS:?Run ./failover bench campaign}
host=${2-} disk=/var/lib/postgresql
own=$hosts/$host
address='' cluster='' version='' logs=''
# shellcheck source=/dev/null
[ ! -e "$own/settings" ] || . "$own/settings"
data=$disk/$version/main conf=/etc/postgresql/$version/main

is_on() { [ -e "$own/pid" ]; }

# Servers have a lower priority than the clients and the packet delay, so that load does not distort the records.
inside() { nice -n $((${version:+4} + 1)) nsenter --target "$(<"$own/pid")" --all -- "$@"; }
as_postgres() { inside setpriv --reuid postgres --regid postgres --init-groups env HOME=$disk "$@"; }
signal_all() { inside bash -c "kill -$1 -1"; }
# nsenter stops together with its child, and would then never reap it.
continue_commands() { pkill -CONT -f "^nsenter --target $(<"$own/pid") " || true; }
firewall() { nft "$1 element ip campaign $2 { $address }"; }
# Prints the IDs of the host's JVMs, as this namespace sees them.
instance_pids() { pgrep "$@" --ns "$(<"$own/pid")" --nslist pid -x java; }

failover() {
  local launcher=$repository/modules/launcher/target program=("${CAMPAIGN_RELEASE-}/bin/failover")
  # This bypasses ./failover, which would rebuild if a file changed during the run.
  [ -n "${CAMPAIGN_RELEASE-}" ] || program=("$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC
    --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow "-Dfailover.repository=$repository"
    -cp "$launcher/classes:$launcher/lib/*" org.failoverdashboard.launcher.Main)
  [[ $1 != start || ! -e $hosts/for-gates ]] || program=(env FAILOVER_TUNING=large setsid "${program[@]}")
  inside env FAILOVER_ADMIN_PASSWORD=fault-campaign FAILOVER_HTTP_HOST='*' FAILOVER_HTTP_PORT=9080 FAILOVER_TUNING=small \
    "FAILOVER_INSTANCE=$host" "FAILOVER_INSTANCE_REGION=region${address:5:1}" "FAILOVER_CONF=$own" "${program[@]}" "$@" --data $disk/instance
}

# Runs inside a host that boots.
mount_filesystems() {
  local programs=/usr/lib/postgresql/$version
  hostname "$host"
  mount -t proc proc /proc
  mount -t overlay -o "lowerdir=/etc,upperdir=$own/etc,workdir=$own/work" overlay /etc
  if [ -d "$own/disk" ]; then mount --bind "$own/disk" $disk; else mount -o loop,discard "$own/disk" $disk; fi
  mount --bind "$logs" /var/log/postgresql
  mount --bind "$own/bin" /usr/local/bin
  if [ ! -x "$programs/bin/postgres" ] && [ -n "$version" ]; then
    mount -t tmpfs -o mode=755 programs /usr/lib/postgresql
    mount --bind --mkdir "$repository/target/postgresql-$version" "$programs"
  fi
  mount -t tmpfs shm /dev/shm
  mount -t tmpfs -o mode=755 run /run
  install -d -o postgres -g postgres /run/postgresql $disk /var/log/postgresql
  mkdir /run/sshd
}

boot() {
  local pid gateway=${address%.*}.1
  while [ -n "$(losetup -j "$own/disk")" ]; do sleep 0.1; done
  unshare --mount --uts --net --pid --ipc --fork bash -c 'sleep infinity & wait' &>/dev/null &
  until pid=$(pgrep -P $!); do sleep 0.02; done
  echo "$pid" >"$own/pid"
  inside "$script" mount-filesystems "$host"
  printf '%s\n' "link add name $host mtu 9000 type veth peer name eth0 mtu 9000 netns $pid" "address add $gateway/32 dev $host" \
    "link set $host up" "route add $address dev $host" | ip -batch -
  printf '%s\n' "link set lo up" "address add $address/32 dev eth0" "link set eth0 up" \
    "route add default via $gateway dev eth0 onlink congctl cubic" | inside ip -batch -
  firewall add offline && firewall delete offline
}

# Sends no packet, and loses the writes that were not flushed (EXT4_IOC_SHUTDOWN without a journal flush).
power_off() {
  firewall add offline
  signal_all STOP
  inside fsfreeze -u $disk 2>/dev/null || true
  [[ $host != member* ]] || inside find $disk -maxdepth 5 -name '*.log' -exec cp --backup=numbered -t /var/log/postgresql {} + || true
  # shellcheck disable=SC2016 # Perl's variables
  [ -d "$own/disk" ] ||
    inside perl -e 'open(my $disk, "<", shift) or die $!; my $mode = pack("I", 2); ioctl($disk, 0x8004587D, $mode) or die $!' $disk
  ip link delete "$host"
  kill -KILL "$(<"$own/pid")"
  continue_commands
  rm -f "$own"/{pid,slow-disk,slow-replay}
}

# As an operator would, this leaves the server alone while the host script works on it. A failed start is the checker's concern.
start_server() {
  if [ -z "$version" ]; then
    inside pgrep -f 'launcher.Main start' >/dev/null || failover start &>>"$logs/instance.log" &
  elif ! inside pgrep -af failover-rejoin | grep -qv dry-run; then
    inside pg_ctlcluster "$version" main start &>>"$logs/start.log" &
  fi
}

# limit_host_checks LOCK: runs at each SSH login. All hosts share this machine's processors, so only one runs its periodic
# check at a time, with the lowest priority. The others time out, which the product reports as not verified.
limit_host_checks() {
  [[ ${SSH_ORIGINAL_COMMAND-} == *check* ]] || return 0
  exec 5<"$1"
  flock -w 5 5 || exec sleep 10
  { renice -n 19 $$ && echo 19 >/proc/$$/autogroup; } &>/dev/null
}

# install_node PRIMARY_ADDRESS SLOT SETTING...: a Debian server, before ./failover setup.
install_node() {
  inside sh -c 'rm -rf /etc/postgresql/* /etc/ssh/ssh_host_* && ssh-keygen -q -t ed25519 -N "" -f /etc/ssh/ssh_host_ed25519_key'
  inside useradd -l -M -d "$hosts/dba" -p '*' dba
  inside tee /etc/sudoers.d/dba <<<'dba ALL=(ALL) NOPASSWD: ALL'
  inside tee /etc/ssh/sshd_config.d/campaign.conf <<<'KexAlgorithms curve25519-sha256' # the default takes far more CPU time
  inside /usr/sbin/sshd
  inside pg_createcluster --locale C.UTF-8 --port 5432 --logfile /var/log/postgresql/postgres.log "$version" main -- --no-sync
  install -d -o postgres "$hosts/archive-$cluster"
  inside ln -s "$hosts/archive-$cluster" $disk/archive
  printf '%s\n' "listen_addresses = '*'" "unix_socket_directories = '/run/postgresql'" "cluster_name = '$host'" "${@:3}" |
    inside tee -a "$conf/postgresql.conf"
  printf '%s\n' 'host replication replicator 10.0.0.0/16 scram-sha-256' 'host all app 10.0.0.0/16 trust' \
    'host all postgres 10.0.0.0/16 trust' | inside tee -a "$conf/pg_hba.conf"
  inside install -m 600 -o postgres /dev/stdin $disk/.pgpass <<<'*:*:*:replicator:fault-campaign'
  inside tee $disk/.bashrc <<<"$(declare -f limit_host_checks); limit_host_checks $hosts/dba/key.pub"
  if [ "$1" != "$address" ]; then
    inside rm -r "$data"
    as_postgres pg_basebackup -h "$1" -U replicator -D "$data" -c fast -R --no-sync ${2:+-C -S "$2"}
  fi
  inside pg_ctlcluster "$version" main start
}

# The restart makes the standbys connect again, with TLS.
enable_tls() {
  as_postgres openssl req -x509 -newkey rsa:2048 -nodes -days 365 -subj "/CN=$host" -keyout "$conf/server.key" -out "$conf/server.crt"
  printf '%s\n' 'ssl = on' "ssl_cert_file = '$conf/server.crt'" "ssl_key_file = '$conf/server.key'" | inside tee -a "$conf/postgresql.conf"
  inside pg_ctlcluster "$version" main restart
}

# Runs inside the host. The startup process gets a twentieth of the time, while WAL still arrives and is confirmed.
throttle_replay() {
  local pid
  exec 3<> <(:)
  while [ -e "$own/slow-replay" ]; do
    pid=$(pgrep -f '^postgres: .*startup') || true
    for _ in {1..10}; do
      kill -STOP "$pid" || true
      read -rt 0.19 -u 3 || true
      kill -CONT "$pid" || true
      read -rt 0.01 -u 3 || true
    done
  done
}

# throttle_disk SECONDS: every write waits for up to that long.
throttle_disk() {
  local tenths
  while [ -e "$own/slow-disk" ]; do
    inside fsfreeze -f $disk
    for ((tenths = 0; tenths < $1 * 10; tenths += 5)); do [ ! -e "$own/slow-disk" ] || sleep 0.5; done
    inside fsfreeze -u $disk
    sleep 0.1
  done
}

create_network() {
  ip link set lo up
  sysctl -q net.ipv4.ip_forward=1 net.ipv4.conf.{all,default}.rp_filter=0
  ip address add 10.0.0.1/32 dev lo
  ip route add blackhole 10.0.0.0/16
  nft -f - <<'RULES'
define instances = { 10.0.1.2, 10.0.1.3, 10.0.2.2, 10.0.3.2 }
define others = { $instances, 10.0.4.2 }
table ip campaign {
  set offline { type ipv4_addr; }
  set isolated { type ipv4_addr; }
  set unmonitored { type ipv4_addr; }
  set rejected { type ipv4_addr; }
  set unreplicated { type ipv4_addr; }
  set isolated_site { type ipv4_addr; flags interval; }
  chain incoming { type filter hook prerouting priority 0; iifname != "delay" ip saddr @offline drop; }
  chain outgoing { type filter hook postrouting priority 0; ip daddr @offline drop; }
  chain between {
    type filter hook forward priority 0
    ip saddr @isolated drop
    ip daddr @isolated drop
    ip saddr @isolated_site ip daddr != @isolated_site drop
    ip daddr @isolated_site ip saddr != @isolated_site drop
    ip saddr @unmonitored ip daddr $instances drop
    ip daddr @unmonitored ip saddr $instances drop
    ip daddr @rejected ip saddr $instances meta l4proto tcp reject with tcp reset
    ip saddr @unreplicated ip daddr != $others drop
    ip daddr @unreplicated ip saddr != $others drop
  }
}
RULES
}

remove_hosts() {
  local directory
  for directory in "$hosts"/*/pid; do
    [ ! -e "$directory" ] || "$script" power-off "$(basename "${directory%/pid}")" || true
  done
  find "$hosts" -mindepth 1 -maxdepth 1 ! -name dba -exec rm -rf {} +
  nft "$(printf 'flush set ip campaign %s;' isolated isolated_site unmonitored rejected unreplicated)"
}

case $1 in
  init)
    # Linux may share the processors by session. The clients and instances run in this one.
    [ ! -e /proc/self/autogroup ] || echo -15 >/proc/self/autogroup
    mount -t tmpfs -o mode=755,size=80% hosts "$hosts"
    mkdir -p "$hosts/dba/.ssh"
    ssh-keygen -q -t ed25519 -N '' -f "$hosts/dba/key"
    cp "$hosts/dba/key.pub" "$hosts/dba/.ssh/authorized_keys"
    create_network
    # A process that waits for a frozen disk cannot be killed, so the disks are thawed first.
    trap 'remove_hosts; umount -l "$hosts"; rmdir "$hosts"' EXIT
    trap 'kill -KILL $!; exit 130' TERM
    "${@:2}" &
    wait $!
    ;;
  delay) # Routes the packets between regions through the campaign's TUN device.
    ip link set delay mtu 9000 txqueuelen 20000 up
    ip route add default dev delay table 8
    for link in 12 13 21 23 31 32; do ip rule add pref 20 from "10.0.${link:0:1}.0/24" to "10.0.${link:1}.0/24" table 8; done
    for device in lo delay; do ip rule add pref 10 iif $device table main; done
    ;;
  node-delay) # node-delay off|on: between the nodes of the first cluster.
    action=add
    [ "$2" = off ] || action=delete
    for link in 12 21; do ip rule $action pref 15 from "10.0.${link:0:1}.8/29" to "10.0.${link:1}.8/29" table main; done
    ;;
  create) # create HOST ADDRESS LOGS [CLUSTER VERSION]
    mkdir -p "$own"/{etc,work,bin} "$4"
    touch "$own/failover.conf"
    printf '%s=%q\n' address "$3" logs "$4" cluster "${5-}" version "${6-}" >"$own/settings"
    printf '%s\n' '127.0.0.1 localhost' "$3 $host" >"$own/etc/hosts"
    # Edits use these names as another spelling of a node's address.
    for node in {1..3}.{11..85}; do echo "10.0.$node db-${node/./-}"; done >>"$own/etc/hosts"
    if [ -e "$hosts/for-gates" ]; then
      mkdir "$own/disk"
    else
      truncate -s 3G "$own/disk"
      mkfs.ext4 -q -m 0 -N 40000 -J size=16 "$own/disk"
    fi
    exec "$script" boot "$host"
    ;;
  boot) boot ;;
  mount-filesystems) mount_filesystems ;;
  remove-hosts) remove_hosts ;;
  install-node) install_node "${@:3}" ;;
  suspend-host-checks) flock "$hosts/dba/key.pub" sleep infinity &>/dev/null & ;; # They all time out in limit_host_checks.
  # Each instance gets its own share of the processors, and the tuning that it would choose for a lease gate.
  # The disks are directories in memory, so a flush needs no processor time and no disk fault works.
  prepare-for-gates) touch "$hosts/for-gates" ;;
  set-nice) [ ! -e /proc/self/autogroup ] || echo "$3" >"/proc/$(instance_pids --newest)/autogroup" ;;
  enable-tls) enable_tls ;;
  failover) failover "${@:3}" ;;
  join) failover group join --no-start <<<"$3" ;;
  setup) # Exit status 3 reports readiness warnings, which some shapes have.
    failover setup "${@:3}" --yes --ssh-option={User=dba,"IdentityFile=$hosts/dba/key",StrictHostKeyChecking=no,UserKnownHostsFile=/dev/null} ||
      [ $? = 3 ]
    ;;
  flush-disk) inside sync -f $disk ;;
  start-haproxy) inside haproxy -W -f "$logs/haproxy.cfg" &>"$logs/haproxy.log" & ;;
  reload-haproxy) inside pkill -USR2 -o haproxy ;;
  power-off) power_off ;;
  power-on) # power-on HOST [guarded]: with "guarded", a primary starts fenced, as it does under systemd.
    boot
    [[ -z $version || ${3-} != guarded ]] || inside /usr/local/bin/failover-host 5432 before-start &>>"$logs/start.log"
    [ -z "$version" ] || inside /usr/sbin/sshd
    start_server
    ;;
  start) ! is_on || start_server ;;
  crash) inside sh -c 'pkill -STOP -x postgres && pkill -KILL -x postgres' || [ $? = 1 ] ;;
  stop) inside pkill -INT -o -x postgres || [ $? = 1 ] ;;
  freeze) firewall add offline && signal_all STOP ;;
  resume) firewall delete offline && signal_all CONT && continue_commands ;;
  liberty-pid) instance_pids --newest ;;
  signal-instance) instance_pids | xargs kill "-$3" && { [ "$3" != CONT ] || continue_commands; } ;;
  stop-instance)
    kill "$(instance_pids --oldest)"
    while instance_pids >/dev/null; do sleep 0.2; done
    ;;
  isolate-site) nft "add element ip campaign isolated_site { ${address%.*}.0/24 }" ;;
  reconnect-site) nft flush set ip campaign isolated_site ;;
  block) firewall add "$3" ;;
  unblock) firewall delete "$3" ;;
  fill-disk) # A failed allocation keeps the space that it got. A server may free some at once.
    for _ in {1..10}; do
      inside fallocate -l 3G $disk/ballast 2>/dev/null || true
      [ "$(inside df -k --output=avail $disk | tail -n 1)" -ge 1024 ] || exit 0
    done
    die "The disk of $host is not full."
    ;;
  free-disk) inside rm $disk/ballast && start_server ;;
  slow-disk) touch "$own/slow-disk" && { throttle_disk "$3" &>/dev/null & } ;;
  slow-replay) touch "$own/slow-replay" && { inside "$script" throttle-replay "$host" &>/dev/null & } ;;
  throttle-replay) throttle_replay ;;
  end) rm -f "$own/$3" ;;
  thin-link)
    tc qdisc add dev "$host" root tbf rate 2mbit burst 32kb latency 400ms
    inside tc qdisc add dev eth0 root tbf rate 2mbit burst 32kb latency 400ms
    ;;
  restore-link) tc qdisc delete dev "$host" root && inside tc qdisc delete dev eth0 root ;;
  *) die "Unknown command '$1'." ;;
esac
