apiVersion: v2
name: failover-dashboard
description: PostgreSQL multi-region monitoring and automated failover
type: application
version: 0.3.0
appVersion: "0.3.0"
# The first version that enables the preStop "sleep" action by default.
kubeVersion: ">=1.30.0-0"
