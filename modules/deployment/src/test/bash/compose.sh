#!/usr/bin/env bash
# compose.sh DIRECTORY NAME...: creates one host per service on a shared network, like a container engine. Run it as
# root and as PID 1 of new namespaces, so that everything stops with it. DIRECTORY/NAME.pid holds the first process of
# each host. Prints "ready" when done.
set -euo pipefail
directory=$1
shift
ip link set lo up
ip link add engine type bridge
ip link set engine up
echo '127.0.0.1 localhost' >"$directory/hosts"
number=0
for name; do
  number=$((number + 1))
  echo "10.78.0.$number $name" >>"$directory/hosts"
  unshare --mount --uts --net --pid --fork --kill-child bash -c 'sleep infinity & wait' &
  until first=$(pgrep -P $!); do sleep 0.02; done
  ip link add "service$number" type veth peer name eth0 netns "$first"
  ip link set "service$number" master engine up
  nsenter --target "$first" --all -- bash -euo pipefail -c "
    mount -t proc proc /proc
    hostname $name
    ip link set lo up; ip address add 10.78.0.$number/24 dev eth0; ip link set eth0 up
    mount --bind $directory/hosts /etc/hosts
    mount -t tmpfs -o mode=755 run /run; install -d -m 1777 /run/postgresql"
  echo "$first" >"$directory/$name.pid"
done
echo ready
sleep infinity
