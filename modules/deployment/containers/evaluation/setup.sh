#!/usr/bin/env bash
# Protects the cluster on the first start, with the commands of the quickstart. It then keeps running, so that
# "docker compose up --wait" can wait for its health check.
set -euo pipefail

address() { getent ahostsv4 "$1" | awk 'NR == 1 { print $1 }'; }

setup() {
  failover setup root@billing-fra --yes --ssh-option IdentityFile=/shared/key --ssh-option UserKnownHostsFile=/shared/known_hosts \
    --ssh-option StrictHostKeyChecking=accept-new "$@"
}

trap exit TERM
if [ ! -e /shared/done ]; then
  # A container's address changes when it restarts, so the nodes are registered by name and the dashboard by range.
  # The status 3 means "not verified yet". The second run decides, once HAProxy routes the clients.
  setup --name billing --durability region --regions billing-fra=eu-central-1,billing-dub=eu-west-1,billing-iad=us-east-1 \
    --addresses "$(address billing-dub)=billing-dub,$(address billing-iad)=billing-iad" \
    --dashboard-addresses 10.0.0.0/8,172.16.0.0/12,192.168.0.0/16 || [ $? = 3 ]
  failover haproxy >/shared/haproxy.new
  mv /shared/haproxy.new /shared/haproxy.cfg
  until (: </dev/tcp/haproxy/5432) 2>/dev/null; do sleep 1; done
  setup --client-address haproxy
  touch /shared/done
fi
echo 'The cluster billing is set up. Open http://localhost:9080 as admin, with the password "development".'
sleep infinity &
wait
