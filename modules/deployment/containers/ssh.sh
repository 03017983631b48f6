#!/bin/sh
# The image's ssh. OpenSSH refuses a user ID that has no name, and platforms such as Kubernetes may choose any ID.
if ! id -un >/dev/null 2>&1; then
  export NSS_WRAPPER_PASSWD=/tmp/failover-passwd NSS_WRAPPER_GROUP=/etc/group LD_PRELOAD=libnss_wrapper.so
  new=$(mktemp) || exit 255
  echo "failover:x:$(id -u):$(id -g)::/data:/usr/sbin/nologin" >"$new"
  mv -f "$new" "$NSS_WRAPPER_PASSWD"
fi
exec /usr/bin/ssh "$@"
