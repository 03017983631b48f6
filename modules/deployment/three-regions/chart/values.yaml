image: failover-control-plane:0.3.0

# An existing Secret with the keys POSTGRES_PASSWORD, REPLICATION_PASSWORD, REST_API_PASSWORD, PEER_PASSWORD,
# REDIS_PASSWORD, FAILOVER_DB_PASSWORD and FAILOVER_DB_OWNER_PASSWORD.
secret: failover-control-plane

# No two pods run on nodes that have the same value of this label.
topologyKey: topology.kubernetes.io/region

# The storage class needs volumeBindingMode: WaitForFirstConsumer.
storage:
  size: 20Gi
  storageClass: ""

resources:
  etcd: {requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 512Mi}}
  patroni: {requests: {cpu: 500m, memory: 512Mi}, limits: {memory: 2Gi}}
  redis: {requests: {cpu: 50m, memory: 64Mi}, limits: {memory: 512Mi}}
  sentinel: {requests: {cpu: 20m, memory: 32Mi}, limits: {memory: 128Mi}}
