# One region of the three-region deployment. Run it on one Linux host in each region, with the variables in .env.
name: failover-region

x-service: &service
  network_mode: host
  restart: unless-stopped
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  stop_grace_period: 60s

x-control-plane: &control-plane
  <<: *service
  image: failover-control-plane:0.3.0
  volumes: ["control-plane:/data"]
  environment:
    HOST: ${HOST:?the private IPv4 address of this host}
    HOSTS: ${HOSTS:?the addresses of all three hosts}
    POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?}
    REPLICATION_PASSWORD: ${REPLICATION_PASSWORD:?}
    REST_API_PASSWORD: ${REST_API_PASSWORD:?}
    PEER_PASSWORD: ${PEER_PASSWORD:?}
    REDIS_PASSWORD: ${REDIS_PASSWORD:?}
    FAILOVER_DB_PASSWORD: ${FAILOVER_DB_PASSWORD:?}
    FAILOVER_DB_OWNER_PASSWORD: ${FAILOVER_DB_OWNER_PASSWORD:?}

services:
  etcd:
    <<: *control-plane
    build: {context: ., dockerfile: Containerfile}
    command: [etcd]
  patroni:
    <<: *control-plane
    command: [patroni]
    depends_on: [etcd]
    shm_size: 256m
  redis:
    <<: *control-plane
    command: [redis]
  sentinel:
    <<: *control-plane
    command: [sentinel]

  # No depends_on: the instance must also start while the control database is unavailable.
  dashboard:
    <<: *service
    image: failover-dashboard:0.3.0
    build: {context: ../../.., dockerfile: modules/deployment/containers/Containerfile}
    volumes: ["instance:/data"]
    environment:
      FAILOVER_INSTANCE: ${REGION:?the code of this region in the inventory}
      FAILOVER_INSTANCE_REGION: ${REGION}
      FAILOVER_DB_HOST: ${HOSTS}
      FAILOVER_DB_PASSWORD: ${FAILOVER_DB_PASSWORD}
      FAILOVER_DB_OWNER_USER: failover_owner
      FAILOVER_DB_OWNER_PASSWORD: ${FAILOVER_DB_OWNER_PASSWORD}
      FAILOVER_REDIS_URL: sentinel://:${REDIS_PASSWORD}@${HOSTS}/failover
      FAILOVER_SECRET_KEY: ${FAILOVER_SECRET_KEY:?}
      FAILOVER_ADMIN_PASSWORD: ${FAILOVER_ADMIN_PASSWORD:?}
      FAILOVER_METRICS_PASSWORD: ${FAILOVER_METRICS_PASSWORD:?}

volumes:
  control-plane:
  instance:
