#!/usr/bin/env bash
# control-plane.sh ETCD_PORT PEER_PORT API_PORT: starts etcd and the Kubernetes API server and controllers on the
# loopback address. There is no node, so pods are created but never run. Writes kubeconfig and
# certificates/apiserver.crt to the working directory, then prints "ready".
set -euo pipefail
trap 'kill -KILL $(jobs -p)' EXIT
trap exit TERM
token=$(openssl rand -hex 16)
echo "$token,admin,1,system:masters" >tokens.csv
openssl genrsa -out accounts.key 2048
etcd --data-dir etcd --listen-client-urls "http://127.0.0.1:$1" --advertise-client-urls "http://127.0.0.1:$1" \
  --listen-peer-urls "http://127.0.0.1:$2" >etcd.log 2>&1 &
# The API server refuses to advertise a loopback address. This RFC 5737 address is never contacted.
kube-apiserver --etcd-servers "http://127.0.0.1:$1" --bind-address 127.0.0.1 --secure-port "$3" --cert-dir certificates \
  --advertise-address 192.0.2.1 --endpoint-reconciler-type none --service-cluster-ip-range 198.51.100.0/24 \
  --token-auth-file tokens.csv --authorization-mode RBAC --service-account-issuer https://kubernetes.default.svc \
  --service-account-key-file accounts.key --service-account-signing-key-file accounts.key >api.log 2>&1 &
api=$!
export KUBECONFIG=$PWD/kubeconfig
kubectl config set-cluster here --server "https://127.0.0.1:$3"
kubectl config set clusters.here.certificate-authority "$PWD/certificates/apiserver.crt"
kubectl config set-credentials admin --token "$token"
kubectl config set-context here --cluster here --user admin
kubectl config use-context here
until kubectl get --raw /readyz >/dev/null 2>&1; do
  kill -0 "$api"
  sleep 1
done
kube-controller-manager --kubeconfig kubeconfig --secure-port 0 --leader-elect=false \
  --controllers statefulset,serviceaccount,disruption >controllers.log 2>&1 &
echo ready
wait
