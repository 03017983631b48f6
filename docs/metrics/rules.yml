# Prometheus alerting rules for the metrics in docs/reference/metrics-and-events.md. If you use the built-in alerts (docs/reference/alerts.md)
# you still need the group failover-dashboard, which detects a stopped instance. Runbook paths are in this repository.
groups:
  - name: failover-clusters
    rules:
      - alert: FailoverPrimaryLost
        expr: max by (cluster) (failover_cluster_diagnosis{diagnosis="primary_dead"}) == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: The primary of {{ $labels.cluster }} has failed and the cluster does not accept writes
          description: Check on the cluster page why no failover has completed.
          runbook_url: docs/reference/alerts.md#primary-lost
      - alert: FailoverRefused
        expr: max(failover_incidents_open{state="blocked"}) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} failovers are blocked"
          description: Clients cannot write. Check the reason on the cluster page, then restore the primary or force a failover.
          runbook_url: docs/reference/alerts.md#failover-refused
      - alert: FailoverNoPrimary
        expr: max by (cluster) (failover_cluster_diagnosis{diagnosis=~"no_primary|primary_suspected|primary_rejecting|primary_unreachable"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Cluster {{ $labels.cluster }} has no usable primary
          description: Clients may be unable to write. Check each node on the cluster page.
          runbook_url: docs/reference/alerts.md#no-primary
      - alert: FailoverNotMonitored
        expr: |
          min by (cluster) (failover_cluster_diagnosis{diagnosis="unknown"}) == 1 and on (cluster) failover_node_role
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No instance has a current probe result for {{ $labels.cluster }}
          description: No failover can start. Check the network and the logs of the instances.
          runbook_url: docs/reference/alerts.md#not-monitored
      - alert: FailoverTwoPrimaries
        expr: max by (cluster) (failover_cluster_diagnosis{diagnosis="two_primaries"}) == 1
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: Two nodes of {{ $labels.cluster }} accept writes (split brain)
          description: Data can diverge. Block client access to one node and select the correct primary on the cluster page.
          runbook_url: docs/reference/alerts.md#two-primaries
      - alert: FailoverWritesStalled
        expr: max by (cluster) (failover_cluster_diagnosis{diagnosis=~"commits_stalled|writes_stalled"}) == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Commits on {{ $labels.cluster }} are stalled
          description: Clients cannot commit. Check the synchronous standbys and the primary's disk.
          runbook_url: docs/reference/alerts.md#writes-stalled
      - alert: FailoverNoStandby
        expr: |
          count by (cluster) (group by (cluster, node) (failover_node_up)) > 1
            unless on (cluster) (failover_node_role{role="standby"} == 1 and on (cluster, node, instance) failover_node_up == 1)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The primary of {{ $labels.cluster }} has no available standby
          description: A failed primary could not be replaced. Restore a standby.
          runbook_url: docs/reference/alerts.md#no-standby
      - alert: FailoverReplicationLag
        expr: |
          (max by (cluster, node, region) (failover_node_replication_lag_seconds) > 300
            or max by (cluster, node, region) (failover_node_replication_lag_bytes) > 50 * 1024 * 1024)
            unless on (region) (failover_region_closed == 1)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} has a replay lag of more than 5 min or 50 MB"
          description: The standby serves stale data. The cluster page shows the cause and the forecast.
          runbook_url: docs/reference/alerts.md#lag
      - alert: FailoverWalAtRisk
        expr: min by (cluster, node, region) (failover_node_wal_removal_seconds) < 3600
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} can lose the WAL it needs within an hour, or has lost it"
          description: Restore its replication or raise the limit that the cluster page names. After the loss, rebuild it.
          runbook_url: docs/reference/alerts.md#wal-at-risk
      - alert: FailoverLogicalConsumersBlocked
        expr: max(failover_readiness_findings{check="logical-consumers-blocked"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Logical consumers wait for a slot in synchronized_standby_slots
          description: They receive no changes. The Readiness page names the cluster and shows the fix.
          runbook_url: docs/reference/alerts.md#logical-consumers-blocked
      - alert: FailoverArchivingFails
        expr: max(failover_readiness_findings{check=~"archiving-fails|archiving-stalled"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A WAL archiver fails or hangs
          description: WAL accumulates, and backups cannot be recovered to the present. The Readiness page names the server.
          runbook_url: docs/reference/alerts.md#archiving-fails
      - alert: FailoverClientsMisrouted
        expr: max(failover_readiness_findings{check=~"primary-unrouted|client-address-misrouted|pooler-misrouted"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Applications do not reach a primary
          description: Writes fail or reach a wrong server. The Readiness page names the cluster and the route.
          runbook_url: docs/reference/alerts.md#clients-misrouted
      - alert: FailoverApplicationLockedOut
        expr: max(failover_readiness_findings{check="application-locked-out"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A primary's pg_hba.conf rejects an application
          description: The application cannot connect. The Readiness page names it.
          runbook_url: docs/reference/alerts.md#application-locked-out
      - alert: FailoverLoadBalancerLost
        expr: max(failover_readiness_findings{check="load-balancer-lost"}) > 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: A load balancer has stopped polling
          description: Its clients would not follow a failover. The Readiness page names it.
          runbook_url: docs/reference/alerts.md#load-balancer-lost
      - alert: FailoverConsumerLost
        expr: max(failover_readiness_findings{check="consumer-lost"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A WAL consumer or logical consumer has stopped streaming
          description: A backup or subscriber receives no changes. The Readiness page names it.
          runbook_url: docs/reference/alerts.md#consumer-lost
      - alert: FailoverSlotRetainsWal
        expr: max(failover_readiness_findings{check="slot-retains-wal"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: An inactive slot retains more WAL than the policy allows
          description: It can fill the disk. The Readiness page names the slot and shows the fix.
          runbook_url: docs/reference/alerts.md#slot-retains-wal
      - alert: FailoverProtectionLost
        expr: max(failover_readiness_findings{check="protection-lost"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A protected cluster has become monitored only
          description: A failed primary would not be replaced. The Readiness page names the cluster and the cause.
          runbook_url: docs/reference/alerts.md#protection-lost
      - alert: FailoverArchivingStopped
        expr: max(failover_readiness_findings{check="archiving-stopped"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A cluster no longer archives WAL
          description: Backups cannot be recovered to the present. The Readiness page names the cluster and the cause.
          runbook_url: docs/reference/alerts.md#archiving-stopped
      - alert: FailoverBackupOverdue
        expr: max(failover_readiness_findings{check=~"backup-too-old|backup-unverified"}) > 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: A cluster has no recent backup, or its age cannot be checked
          description: The Readiness page names the cluster and the cause.
          runbook_url: docs/reference/alerts.md#backup-overdue
      - alert: FailoverArchiveGap
        expr: max(failover_readiness_findings{check=~"archive-gap|archive-gap-permanent"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: WAL from before a promotion may be missing from an archive
          description: Point-in-time recovery across the gap would fail. The Readiness page names the segments and shows the fix.
          runbook_url: docs/reference/alerts.md#archive-gap
      - alert: FailoverPrimarySlow
        expr: |
          max by (cluster, node, region) (failover_node_probe_seconds and on (cluster, node, instance) failover_node_role{role="primary"} == 1) > 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The primary {{ $labels.node }} takes more than 1 s to respond
          description: Client queries may be slow too. Check the host's load and the network.
          runbook_url: docs/reference/alerts.md#slow
      - alert: FailoverSlowCommits
        expr: |
          max by (cluster) (quantile_over_time(0.75, failover_cluster_commit_seconds[1m])) > 0.5
            unless on (cluster) (failover_cluster_diagnosis{diagnosis=~"commits_stalled|writes_stalled"} == 1)
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Commits on {{ $labels.cluster }} take more than 500 ms
          description: Client writes are slow. Check the primary's disk and the synchronous standbys.
          runbook_url: docs/reference/alerts.md#slow-commits
      - alert: FailoverNetworkDegraded
        expr: max by (cluster) (failover_cluster_network_degraded) == 1
        labels: {severity: warning}
        annotations:
          summary: A degraded region, link or node affects {{ $labels.cluster }}
          description: Commits may be slow. The overview names the location and the recommended action.
          runbook_url: docs/reference/alerts.md#region-degraded
      - alert: FailoverRegionLost
        expr: |
          count by (region) (group by (region, node, cluster) (failover_node_up)) > 1
            unless on (region) (failover_node_up == 1)
            unless on (region) (failover_region_closed == 1)
            and on () (max(failover_node_up) == 1)
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: No node in region {{ $labels.region }} responds
          description: Check on the overview that each affected cluster has a primary.
          runbook_url: docs/reference/alerts.md#region-lost
      - alert: FailoverNotReady
        expr: min by (cluster) (failover_cluster_ready) == 0 unless on (cluster) (failover_cluster_paused == 1)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Cluster {{ $labels.cluster }} is not ready for failover
          description: A failed primary would not be replaced. See the Readiness page.
          runbook_url: docs/reference/alerts.md#not-ready
      - alert: FailoverPaused
        expr: max by (cluster) (failover_cluster_paused) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Automatic failover of {{ $labels.cluster }} is paused
          description: A failed primary would not be replaced. Resume automatic failover after the maintenance.
          runbook_url: docs/reference/alerts.md#paused
      - alert: FailoverTooOften
        expr: max by (cluster) (changes(failover_cluster_term[1h])) > 5
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }} has changed its primary {{ $value }} times within an hour"
          description: Each change interrupts clients. Check the incident reports for a common cause.
          runbook_url: docs/reference/alerts.md#failover

  - name: failover-dashboard
    rules:
      - alert: FailoverDashboardAway
        expr: up{job="failover"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Failover Dashboard instance {{ $labels.instance }} is unresponsive
          description: Failover needs a running instance. Check the host and the service.
          runbook_url: docs/reference/alerts.md#observer-lost
      # A target that leaves service discovery has no up series at all.
      - alert: FailoverDashboardAbsent
        expr: absent(up{job="failover"})
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Prometheus finds no Failover Dashboard instance
          description: Failover may not be running. Check the instances, service discovery, and that the job is named failover.
          runbook_url: docs/reference/alerts.md#observer-lost
      - alert: FailoverControlDatabaseAway
        expr: failover_dependency_up{dependency="control-database"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot reach the control database"
          description: This instance cannot start a failover. Check the control database and the network.
          runbook_url: docs/reference/alerts.md#control-database-away
      # The worst view counts, because a member that cannot report says 0.
      - alert: FailoverGroupNotProtected
        expr: min by (job) (failover_group_protected) == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The group may not survive the loss of a member
          description: Automatic failover may stop with the next fault. Run failover group status on a member to see the cause.
          runbook_url: docs/reference/alerts.md#group-at-risk
      - alert: FailoverGroupUnavailable
        expr: max by (job) (failover_group_available) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No member of the group reports a control database that can commit
          description: No failover can start without it. Run failover group status on a member to see the cause.
          runbook_url: docs/reference/alerts.md#control-database-away
      - alert: FailoverGroupWarning
        expr: max by (job) (failover_group_warnings) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The group's status has warnings
          description: Members may share a region or differ in their settings. Run failover group status on a member.
          runbook_url: docs/reference/alerts.md#group-at-risk
      - alert: FailoverRedisAway
        expr: failover_dependency_up{dependency="redis"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach Redis"
          description: Failover continues, but instances do not share live status. Check Redis and the network.
          runbook_url: docs/reference/alerts.md#redis-away
      - alert: FailoverInstanceOverloaded
        expr: failover_instance_overloaded == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} lacks CPU time for its probes"
          description: An unresponsive primary is detected later. Add CPU, or raise probe_interval_ms.
          runbook_url: docs/reference/performance.md#overload
      - alert: FailoverHistoryLost
        expr: increase(failover_events_dropped_total[15m]) > 0 or increase(failover_samples_dropped_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has dropped events or samples"
          description: The history has gaps. Check the control database and the journal's disk space.
          runbook_url: docs/reference/alerts.md#history-not-written
      - alert: FailoverDashboardSlow
        expr: |
          histogram_quantile(0.95, sum by (le, instance) (rate(http_server_request_duration_seconds_bucket{http_route=~"/api/v1/.*"}[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has a p95 REST latency of more than 1 s"
          description: API clients are delayed. Check the instance's CPU, its heap and the control database.
          runbook_url: docs/reference/performance.md

  # Password guessing soon causes a lockout, so the first rule counts both. Adjust the thresholds as needed.
  - name: failover-access
    rules:
      - alert: FailoverPasswordsAreGuessed
        expr: sum(increase(failover_access_denied_total{kind=~"wrong_password|locked_out"}[10m])) > 50
        labels: {severity: warning}
        annotations:
          summary: More than 50 sign-ins failed in 10 minutes
          runbook_url: docs/reference/security.md#alerts-on-denied-access
      - alert: FailoverRightsAreProbed
        expr: sum(increase(failover_access_denied_total{kind="no_right"}[10m])) > 20
        labels: {severity: warning}
        annotations:
          summary: More than 20 requests lacked permission in 10 minutes
          runbook_url: docs/reference/security.md#alerts-on-denied-access
      - alert: FailoverTokensAreTried
        expr: sum(increase(failover_access_denied_total{kind="invalid_token"}[10m])) > 100
        labels: {severity: warning}
        annotations:
          summary: More than 100 requests used an invalid token in 10 minutes
          runbook_url: docs/reference/security.md#alerts-on-denied-access
      - alert: FailoverSessionWasStolen
        expr: sum(increase(failover_access_denied_total{kind="replayed_token"}[10m])) > 0
        labels: {severity: critical}
        annotations:
          summary: A token was replayed, so a session may have been stolen
          runbook_url: docs/reference/security.md#alerts-on-denied-access
      - alert: FailoverIsAttackedFromAnotherSite
        expr: sum(increase(failover_access_denied_total{kind="cross_origin"}[10m])) > 10
        labels: {severity: warning}
        annotations:
          summary: More than 10 cross-origin requests were denied in 10 minutes
          runbook_url: docs/reference/security.md#alerts-on-denied-access
      - alert: FailoverProviderLetsNobodyIn
        expr: sum(increase(failover_access_denied_total{kind="provider_refused"}[10m])) > 10
        labels: {severity: warning}
        annotations:
          summary: More than 10 sign-ins through the identity provider failed in 10 minutes
          runbook_url: docs/reference/security.md#alerts-on-denied-access
