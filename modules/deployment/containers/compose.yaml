# Runs Failover Dashboard with PostgreSQL, Redis and a monitored two-node cluster. For evaluation and development only:
# every password is "development". Run it from the repository root:
#   docker compose -f modules/deployment/containers/compose.yaml up
# Then open http://localhost:9080 as admin.
name: failover

x-postgres: &postgres
  image: postgres:18
  environment: &password
    POSTGRES_PASSWORD: development
    PGPASSWORD: development
  healthcheck:
    test: [CMD, pg_isready, -h, localhost, -U, postgres]
    interval: 2s
    retries: 30

x-program: &program
  image: failover-dashboard:0.2.0
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # Lets a running switchover finish.
  stop_grace_period: 60s

services:
  control:
    <<: *postgres
    environment:
      POSTGRES_DB: failover
      POSTGRES_USER: failover
      POSTGRES_PASSWORD: development
    volumes: ["control:/var/lib/postgresql"]

  redis:
    image: redis:8
    command: [redis-server, --requirepass, development]

  dashboard:
    <<: *program
    build:
      context: ../../..
      dockerfile: modules/deployment/containers/Containerfile
    environment:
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
    depends_on:
      control: {condition: service_healthy}
      redis: {condition: service_started}

  billing-fra:
    <<: *postgres
    command: [postgres, -c, cluster_name=billing-fra]
    volumes: ["billing-fra:/var/lib/postgresql"]
    configs:
      - {source: watched, target: /docker-entrypoint-initdb.d/2-watched.sh}
      - {source: roles, target: /docker-entrypoint-initdb.d/1-roles.sql}

  billing-iad:
    <<: *postgres
    user: postgres
    # Takes a base backup of the primary on the first start.
    entrypoint: [bash, -ec]
    command:
      - |
        if [ ! -s "$$PGDATA/PG_VERSION" ]; then
          pg_basebackup -h billing-fra -U postgres -D "$$PGDATA" -R
        fi
        exec docker-entrypoint.sh postgres -c cluster_name=billing-iad
    volumes: ["billing-iad:/var/lib/postgresql"]
    depends_on:
      billing-fra: {condition: service_healthy}

  # Adds the cluster to the inventory, then exits.
  watch:
    <<: *program
    network_mode: service:dashboard
    environment:
      FAILOVER_ADMIN_PASSWORD: development
      PGPASSWORD: development
    command: [add, billing-fra, --name, billing, --region, eu-central-1]
    depends_on:
      dashboard: {condition: service_healthy}
      billing-iad: {condition: service_healthy}

configs:
  roles:
    file: ../../regions/src/main/sql/roles.sql
  watched:
    content: |
      psql -c "CREATE ROLE failover LOGIN REPLICATION PASSWORD 'development' CONNECTION LIMIT 20" -c "GRANT failover_act TO failover"
      echo "host replication all all scram-sha-256" >>"$$PGDATA/pg_hba.conf"

volumes:
  control:
  observer:
  billing-fra:
  billing-iad:
