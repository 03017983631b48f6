# The control database. control-plane.sh supplies the name, addresses and passwords of each member.
scope: failover-control

# Each member uses only its own region's etcd, so it never waits for an unreachable one.
etcd3:
  hosts: 127.0.0.1:2379
  use_proxies: true

bootstrap:
  dcs:
    # Patroni's minimum. It requires loop_wait + 2 * retry_timeout <= ttl.
    ttl: 20
    loop_wait: 2
    retry_timeout: 9
    # Either standby can confirm a commit, so the loss of one does not delay a failover of a monitored cluster.
    synchronous_mode: quorum
    # An isolated primary must not commit: its region could otherwise elect a second leader instance.
    synchronous_mode_strict: true
    postgresql:
      use_pg_rewind: true
      remove_data_directory_on_rewind_failure: true
      parameters:
        max_connections: 200
        max_slot_wal_keep_size: 4GB
        wal_sender_timeout: 10s
        wal_receiver_timeout: 10s
        # Ends the sessions of an instance in a lost region, which releases their locks.
        tcp_keepalives_idle: 2
        tcp_keepalives_interval: 1
        tcp_user_timeout: 4000
  initdb: [{encoding: UTF8}, data-checksums]
  post_bootstrap: ./control-plane.sh create-database

postgresql:
  basebackup: {checkpoint: fast}
  parameters:
    unix_socket_directories: ""
  pg_hba:
    - host all all all scram-sha-256
    - host replication replicator all scram-sha-256
