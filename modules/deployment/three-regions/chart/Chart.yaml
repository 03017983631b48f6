apiVersion: v2
name: failover-control-plane
description: The control database (Patroni, etcd) and Redis (Sentinel) of Failover Dashboard, with one pod in each of three regions
version: 0.3.0
appVersion: 0.3.0
