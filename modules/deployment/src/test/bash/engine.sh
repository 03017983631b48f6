#!/usr/bin/env bash
# engine.sh DIRECTORY: runs Podman with Docker's API on /run/podman.sock. Run it as root and as PID 1 of new
# namespaces, so that its networks, firewall rules and containers end with it. Prints "ready" when it accepts requests.
set -euo pipefail
ip link set lo up
mount -t tmpfs tmpfs /run
mount -t tmpfs tmpfs "$1/run"
# An upstream resolver that knows no name, such as that of a stopped container.
ip address add 10.53.0.1/32 dev lo
echo 'nameserver 10.53.0.1' >/run/resolv.conf
mount --bind /run/resolv.conf /etc/resolv.conf
dnsmasq --conf-file=/dev/null --no-resolv --no-hosts --bind-interfaces --listen-address=10.53.0.1 --address=/#/

# An interrupted test may have left these.
podman rm --all --force --depend --time 0
podman volume rm --all
podman network prune --force

podman system service --time 0 unix:///run/podman.sock &
until [ -e /run/podman.sock ]; do sleep 0.1; done
echo ready
# Podman leaves health checks to systemd, which does not run here.
while sleep 2; do
  podman ps -q --filter health=starting | xargs -rn 1 podman healthcheck run >/dev/null 2>&1 || true
done
