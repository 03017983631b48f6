#!/usr/bin/env bash
# debian-hosts.sh DIRECTORY [VERSION PROGRAMS]: creates four hosts with sshd and a standard Debian PostgreSQL cluster. 10.77.0.1 is the
# primary, .2 and .3 are standbys, and .4 is empty. The user dba has sudo, and logs in with DIRECTORY/ssh_config.
# Run it as root and as PID 1 of new namespaces, so that everything stops with it. DIRECTORY/N.pid
# holds the first process of host N. Prints "ready" when done.
set -euo pipefail
directory=$1
if [ $# -gt 1 ]; then # PROGRAMS stands in for Debian's packages of that version
  mount --bind --mkdir "$3" "$directory/programs"
  mount -t tmpfs -o mode=755 programs /usr/lib/postgresql
  mount --bind --mkdir "$directory/programs" "/usr/lib/postgresql/$2"
fi
# The newest version with a server installed. Other versions may have only clients.
version=$(printf '%s\n' /usr/lib/postgresql/*/bin/postgres | cut -d / -f 5 | sort -n | tail -n 1)
conf=/etc/postgresql/$version/main
data=/var/lib/postgresql/$version/main

on() { nsenter --target "$(cat "$directory/$1.pid")" --all -- bash -euo pipefail -c "cd /; $2"; }

# Each host has its own configuration, data and certificates on a temporary file system.
host() {
  local n=$1 own=$directory/$1 first
  mkdir -p "$own"/{etc,work,lib,log,bin,dba/.ssh}
  cp "$directory/key.pub" "$own/dba/.ssh/authorized_keys"
  # The first process of a host reaps orphans.
  unshare --mount --uts --net --pid --ipc --fork --kill-child bash -c 'sleep infinity & wait' &
  until first=$(pgrep -P $!); do sleep 0.02; done
  echo "$first" >"$directory/$n.pid"
  ip link add "host$n" type veth peer name eth0 netns "$first"
  ip link set "host$n" master fleet up
  on "$n" "
    mount -t proc proc /proc
    hostname db$n
    ip link set lo up; ip address add 10.77.0.$n/24 dev eth0; ip link set eth0 up
    mount -t overlay -o lowerdir=/etc,upperdir=$own/etc,workdir=$own/work overlay /etc
    mount --bind $own/lib /var/lib/postgresql; chown postgres: /var/lib/postgresql
    mount --bind $own/log /var/log/postgresql; chown postgres: /var/log/postgresql
    mount --bind $own/bin /usr/local/bin
    mount -t tmpfs -o mode=755 run /run; install -d -o postgres -g postgres -m 2775 /run/postgresql
    echo 10.77.0.$n db$n >>/etc/hosts
    rm -rf /etc/postgresql/*
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=db$n -out /etc/ssl/certs/ssl-cert-snakeoil.pem \
      -keyout /etc/ssl/private/ssl-cert-snakeoil.key 2>&1
    chgrp ssl-cert /etc/ssl/private/ssl-cert-snakeoil.key; chmod 640 /etc/ssl/private/ssl-cert-snakeoil.key
    useradd -l -M -d $own/dba -p '*' dba
    echo 'dba ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/dba
    rm -f /etc/ssh/ssh_host_*; ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key
    sed 's/^/10.77.0.$n /' /etc/ssh/ssh_host_ed25519_key.pub >>$directory/known_hosts
    mkdir /run/sshd; /usr/sbin/sshd
    pg_createcluster -o unix_socket_directories=/run/postgresql $version main
    [ $n != 4 ] || exec pg_ctlcluster $version main start
    echo \"listen_addresses = '*'\" >>$conf/postgresql.conf
    echo 'hostssl replication copier 10.77.0.0/24 scram-sha-256' >>$conf/pg_hba.conf
    install -m 600 -o postgres /dev/stdin ~postgres/.pgpass <<<'*:*:*:copier:copied'"
}

standby() {
  on "$1" "
    rm -rf $data
    runuser -u postgres -- pg_basebackup -h 10.77.0.1 -U copier -D $data -c fast -R
    pg_ctlcluster $version main start"
}

mount -t tmpfs -o mode=755 hosts "$directory"
ip link set lo up
ip link add fleet type bridge
ip address add 10.77.0.254/24 dev fleet
ip link set fleet up
ssh-keygen -q -t ed25519 -N '' -f "$directory/key"
printf 'User dba\nIdentityFile %s/key\nUserKnownHostsFile %s/known_hosts\n' "$directory" "$directory" >"$directory/ssh_config"
host 1 & first=$!
host 2 & second=$!
host 3 & third=$!
host 4
wait $first; wait $second; wait $third
on 1 "pg_ctlcluster $version main start; runuser -u postgres -- psql -Xqc \"SET password_encryption = 'scram-sha-256'; CREATE ROLE copier LOGIN REPLICATION PASSWORD 'copied'\""
# Copy sequentially: the checkpoint of one base backup can remove WAL that another still needs.
# Use reverse order, to check that node names follow addresses and not connection order.
standby 3
standby 2
echo ready
sleep infinity
