# Runs Failover Dashboard with a protected three-node cluster behind HAProxy. For evaluation only: every password is
# "development". Run it from this directory, then open http://localhost:9080 as admin:
#   docker compose up --wait
name: failover

x-dashboard: &dashboard
  image: failover-dashboard:0.3.0
  pull_policy: never
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-host: &host
  image: failover-evaluation-host
  pull_policy: never

# Nodes have no restart policy, so that a killed one stays down until you start it.
x-node: &node
  <<: *host
  tmpfs: ["/run:mode=755"]
  healthcheck:
    test: [CMD, pgrep, -x, sshd]
    interval: 2s
    start_period: 5m

x-standby: &standby
  <<: *node
  environment: {PRIMARY: billing-fra}
  depends_on:
    billing-fra: {condition: service_healthy}

services:
  control:
    image: postgres:18
    restart: unless-stopped
    environment:
      POSTGRES_DB: failover
      POSTGRES_USER: failover
      POSTGRES_PASSWORD: development
    healthcheck:
      test: [CMD, pg_isready, -h, localhost, -U, failover]
      interval: 2s
      start_period: 5m
    volumes: ["control:/var/lib/postgresql"]

  redis:
    image: redis:8
    restart: unless-stopped
    command: [redis-server, --requirepass, development]

  dashboard:
    <<: *dashboard
    build:
      context: ../../..
      dockerfile: modules/deployment/containers/Containerfile
    # The instance exits when it stalls or runs out of memory.
    restart: unless-stopped
    # Lets a running switchover finish.
    stop_grace_period: 60s
    environment:
      # The default is the host name, which changes with the container.
      FAILOVER_INSTANCE: dashboard
      FAILOVER_INSTANCE_REGION: eu-north-1
      FAILOVER_DB_HOST: control
      FAILOVER_DB_PASSWORD: development
      FAILOVER_REDIS_URL: redis://:development@redis:6379
      FAILOVER_SECRET_KEY: ZGV2ZWxvcG1lbnQgZGV2ZWxvcG1lbnQgZGV2ZWxvcG0=
      FAILOVER_ADMIN_PASSWORD: development
      FAILOVER_METRICS_PASSWORD: development
      FAILOVER_AGENT_ADDRESS: dashboard
      # Unencrypted HTTP. The port is published only on localhost.
      FAILOVER_HTTP_HOST: "*"
    ports: ["127.0.0.1:9080:9080", "127.0.0.1:9443:9443"]
    volumes: ["observer:/data"]
    # Compose stops the instance before the nodes, so that a shutdown starts no failover.
    depends_on:
      control: {condition: service_healthy}
      redis: {condition: service_started}
      billing-dub: {condition: service_healthy}
      billing-iad: {condition: service_healthy}

  billing-fra:
    <<: *node
    build: {context: evaluation, dockerfile: Containerfile}
    hostname: billing-fra
    volumes: ["fra-data:/var/lib/postgresql", "fra-etc:/etc", "fra-bin:/usr/local/bin", "shared:/shared"]

  billing-dub:
    <<: *standby
    hostname: billing-dub
    volumes: ["dub-data:/var/lib/postgresql", "dub-etc:/etc", "dub-bin:/usr/local/bin", "shared:/shared"]

  billing-iad:
    <<: *standby
    hostname: billing-iad
    volumes: ["iad-data:/var/lib/postgresql", "iad-etc:/etc", "iad-bin:/usr/local/bin", "shared:/shared"]

  haproxy:
    <<: *host
    restart: unless-stopped
    command: [sh, -c, "until [ -e /shared/haproxy.cfg ]; do sleep 1; done; exec haproxy -W -f /shared/haproxy.cfg"]
    # For "docker compose exec haproxy psql".
    environment: {PGHOST: localhost, PGUSER: app, PGPASSWORD: development}
    ports: ["127.0.0.1:15432:5432"]
    volumes: ["shared:/shared:ro"]
    depends_on:
      dashboard: {condition: service_started}

  setup:
    <<: *dashboard
    network_mode: service:dashboard
    entrypoint: [bash, /setup.sh]
    environment: {FAILOVER_ADMIN_PASSWORD: development}
    healthcheck:
      test: [CMD, test, -e, /shared/done]
      interval: 2s
      start_period: 10m
    configs: [{source: setup, target: /setup.sh}]
    volumes: ["shared:/shared"]
    depends_on:
      dashboard: {condition: service_healthy}

configs:
  setup: {file: evaluation/setup.sh}

volumes:
  control:
  observer:
  shared:
  fra-data:
  fra-etc:
  fra-bin:
  dub-data:
  dub-etc:
  dub-bin:
  iad-data:
  iad-etc:
  iad-bin:
