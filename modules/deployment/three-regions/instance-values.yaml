# Values for one release of the failover-dashboard chart per region. The control plane's release is named "control".
replicas: 1
settings:
  FAILOVER_DB_HOST: control-0.control,control-1.control,control-2.control
  FAILOVER_DB_OWNER_USER: failover_owner
