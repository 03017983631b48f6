# promtool test rules docs/metrics/rules.test.yml
rule_files: [rules.yml]
evaluation_interval: 15s

tests:
  - name: no alert fires after a completed failover
    interval: 15s
    input_series:
      - {series: 'up{job="failover", instance="one"}', values: 1x100}
      - {series: 'failover_cluster_diagnosis{cluster="orders", diagnosis="healthy", instance="one"}', values: 1x100}
      - {series: 'failover_cluster_diagnosis{cluster="orders", diagnosis="primary_dead", instance="one"}', values: 0x40 1 0x59}
      - {series: 'failover_cluster_ready{cluster="orders", instance="one"}', values: 1x100}
      - {series: 'failover_cluster_paused{cluster="orders", instance="one"}', values: 0x100}
      - {series: 'failover_cluster_term{cluster="orders", instance="one"}', values: 1x40 2x59}
      - {series: 'failover_node_up{cluster="orders", node="a", region="eu", instance="one"}', values: 1x100}
      - {series: 'failover_node_up{cluster="orders", node="b", region="us", instance="one"}', values: 1x100}
      - {series: 'failover_node_up{cluster="orders", node="c", region="emptied", instance="one"}', values: 0x100}
      - {series: 'failover_node_up{cluster="orders", node="d", region="emptied", instance="one"}', values: 0x100}
      # The only standby of worked-on is in maintenance, so it has no failover_node_up series.
      - {series: 'failover_node_up{cluster="worked-on", node="a", region="eu", instance="one"}', values: 1x100}
      - {series: 'failover_node_role{cluster="worked-on", node="a", region="eu", role="primary", instance="one"}', values: 1x100}
      - {series: 'failover_node_role{cluster="worked-on", node="b", region="planned", role="standby", instance="one"}', values: 1x100}
      - {series: 'failover_region_closed{region="emptied", instance="one"}', values: 1x100}
      - {series: 'failover_region_closed{region="eu", instance="one"}', values: 0x100}
      - {series: 'failover_cluster_commit_seconds{cluster="orders", instance="one"}', values: 0.3x40 2 0.3x59}
      - {series: 'failover_node_role{cluster="orders", node="a", region="eu", role="primary", instance="one"}', values: 1x100}
      - {series: 'failover_node_role{cluster="orders", node="b", region="us", role="standby", instance="one"}', values: 1x100}
      - {series: 'failover_node_replication_lag_seconds{cluster="orders", node="a", region="eu", instance="one"}', values: _x100}
      - {series: 'failover_node_replication_lag_seconds{cluster="orders", node="b", region="us", instance="one"}', values: 2x100}
      - {series: 'failover_node_replication_lag_bytes{cluster="orders", node="b", region="us", instance="one"}', values: 4096x100}
      - {series: 'failover_node_replication_lag_seconds{cluster="orders", node="c", region="emptied", instance="one"}', values: 400x100}
      - {series: 'failover_node_replication_lag_bytes{cluster="orders", node="d", region="emptied", instance="one"}', values: 60000000x100}
      - {series: 'failover_node_probe_seconds{cluster="orders", node="a", region="eu", instance="one"}', values: 0.02x100}
      - {series: 'failover_node_probe_seconds{cluster="orders", node="b", region="us", instance="one"}', values: 3x100}
      - {series: 'failover_incidents_open{state="blocked", instance="one"}', values: 0x100}
      - {series: 'failover_dependency_up{dependency="control-database", instance="one"}', values: 1x100}
      - {series: 'failover_dependency_up{dependency="redis", instance="one"}', values: 1x100}
      - {series: 'failover_events_dropped_total{instance="one"}', values: 0x100}
      - {series: 'failover_samples_dropped_total{instance="one"}', values: 0x100}
      - {series: 'failover_access_denied_total{kind="wrong_password", instance="one"}', values: 0+0.1x100}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 20m, exp_samples: []}

  - name: each alert fires once regardless of the number of instances
    interval: 15s
    input_series:
      - {series: 'up{job="failover", instance="one"}', values: 0x100}
      - {series: 'failover_cluster_diagnosis{cluster="dead", diagnosis="primary_dead", instance="one"}', values: 1x100}
      - {series: 'failover_cluster_diagnosis{cluster="dead", diagnosis="primary_dead", instance="two"}', values: 1x100}
      - {series: 'failover_cluster_diagnosis{cluster="none", diagnosis="no_primary", instance="one"}', values: 1x100}
      - {series: 'failover_cluster_diagnosis{cluster="both", diagnosis="two_primaries", instance="one"}', values: 1x100}
      - {series: 'failover_cluster_diagnosis{cluster="stuck", diagnosis="commits_stalled", instance="one"}', values: 1x100}
      - {series: 'failover_cluster_commit_seconds{cluster="stuck", instance="one"}', values: 3x100}
      - {series: 'failover_cluster_commit_seconds{cluster="tired", instance="one"}', values: 0.7x77 0.1 0.7x21}
      - {series: 'failover_cluster_commit_seconds{cluster="tired", instance="two"}', values: 0.8x77 0.1 0.8x21}
      - {series: 'failover_region_closed{region="us", instance="one"}', values: 0x100}
      - {series: 'failover_cluster_network_degraded{cluster="tired", instance="one"}', values: 1x100}
      - {series: 'failover_incidents_open{state="blocked", instance="one"}', values: 2x100}
      - {series: 'failover_cluster_ready{cluster="bare", instance="one"}', values: 0x100}
      - {series: 'failover_cluster_ready{cluster="stuck", instance="one"}', values: 0x100}
      - {series: 'failover_cluster_paused{cluster="stuck", instance="one"}', values: 0x100}
      - {series: 'failover_cluster_paused{cluster="bare", instance="one"}', values: 1x100}
      - {series: 'failover_cluster_term{cluster="bare", instance="one"}', values: 1+1x100}
      - {series: 'failover_node_up{cluster="bare", node="a", region="eu", instance="one"}', values: 1x100}
      - {series: 'failover_node_up{cluster="bare", node="b", region="us", instance="one"}', values: 0x100}
      - {series: 'failover_node_up{cluster="bare", node="c", region="us", instance="one"}', values: 0x100}
      - {series: 'failover_node_role{cluster="bare", node="a", region="eu", role="primary", instance="one"}', values: 1x100}
      - {series: 'failover_node_role{cluster="bare", node="b", region="us", role="standby", instance="one"}', values: 1x100}
      - {series: 'failover_node_probe_seconds{cluster="bare", node="a", region="eu", instance="one"}', values: 1.5x100}
      - {series: 'failover_node_replication_lag_seconds{cluster="late", node="b", region="us", instance="one"}', values: 400x100}
      - {series: 'failover_node_replication_lag_bytes{cluster="late", node="c", region="us", instance="one"}', values: 60000000x100}
      - {series: 'failover_dependency_up{dependency="control-database", instance="one"}', values: 0x100}
      - {series: 'failover_dependency_up{dependency="redis", instance="one"}', values: 0x100}
      - {series: 'failover_instance_overloaded{instance="one"}', values: 1x100}
      - {series: 'failover_events_dropped_total{instance="one"}', values: 0+1x100}
      - {series: 'http_server_request_duration_seconds_bucket{http_route="/api/v1/status", le="1.0", instance="one"}', values: 0x100}
      - {series: 'http_server_request_duration_seconds_bucket{http_route="/api/v1/status", le="5.0", instance="one"}', values: 0+9x100}
      - {series: 'http_server_request_duration_seconds_bucket{http_route="/api/v1/status", le="+Inf", instance="one"}', values: 0+9x100}
      - {series: 'failover_access_denied_total{kind="wrong_password", instance="one"}', values: 0+9x100}
      - {series: 'failover_access_denied_total{kind="no_right", instance="one"}', values: 0+9x100}
      - {series: 'failover_access_denied_total{kind="invalid_token", instance="one"}', values: 0+9x100}
      - {series: 'failover_access_denied_total{kind="replayed_token", instance="one"}', values: 0+9x100}
      - {series: 'failover_access_denied_total{kind="cross_origin", instance="one"}', values: 0+9x100}
      - {series: 'failover_access_denied_total{kind="provider_refused", instance="one"}', values: 0+9x100}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="FailoverPrimaryLost"}', value: 1}
          - {labels: '{alertname="FailoverRefused"}', value: 1}
          - {labels: '{alertname="FailoverNoPrimary"}', value: 1}
          - {labels: '{alertname="FailoverTwoPrimaries"}', value: 1}
          - {labels: '{alertname="FailoverWritesStalled"}', value: 1}
          - {labels: '{alertname="FailoverNoStandby"}', value: 1}
          - {labels: '{alertname="FailoverReplicationLag"}', value: 2}
          - {labels: '{alertname="FailoverPrimarySlow"}', value: 1}
          - {labels: '{alertname="FailoverSlowCommits"}', value: 1}
          - {labels: '{alertname="FailoverNetworkDegraded"}', value: 1}
          - {labels: '{alertname="FailoverRegionLost"}', value: 1}
          - {labels: '{alertname="FailoverNotReady"}', value: 1}
          - {labels: '{alertname="FailoverPaused"}', value: 1}
          - {labels: '{alertname="FailoverTooOften"}', value: 1}
          - {labels: '{alertname="FailoverDashboardAway"}', value: 1}
          - {labels: '{alertname="FailoverControlDatabaseAway"}', value: 1}
          - {labels: '{alertname="FailoverRedisAway"}', value: 1}
          - {labels: '{alertname="FailoverInstanceOverloaded"}', value: 1}
          - {labels: '{alertname="FailoverHistoryLost"}', value: 1}
          - {labels: '{alertname="FailoverDashboardSlow"}', value: 1}
          - {labels: '{alertname="FailoverPasswordsAreGuessed"}', value: 1}
          - {labels: '{alertname="FailoverRightsAreProbed"}', value: 1}
          - {labels: '{alertname="FailoverTokensAreTried"}', value: 1}
          - {labels: '{alertname="FailoverSessionWasStolen"}', value: 1}
          - {labels: '{alertname="FailoverIsAttackedFromAnotherSite"}', value: 1}
          - {labels: '{alertname="FailoverProviderLetsNobodyIn"}', value: 1}
    alert_rule_test:
      - eval_time: 20m
        alertname: FailoverPrimaryLost
        exp_alerts:
          - exp_labels: {severity: critical, cluster: dead}
            exp_annotations:
              summary: The primary of dead has failed and the cluster does not accept writes
              description: Check on the cluster page why no failover has completed.
              runbook_url: docs/reference/alerts.md#primary-lost
      - eval_time: 20m
        alertname: FailoverRegionLost
        exp_alerts:
          - exp_labels: {severity: critical, region: us}
            exp_annotations:
              summary: No node in region us responds
              description: Check on the overview that each affected cluster has a primary.
              runbook_url: docs/reference/alerts.md#region-lost
      # The paused cluster bare raises no readiness alert.
      - eval_time: 20m
        alertname: FailoverNotReady
        exp_alerts:
          - exp_labels: {severity: warning, cluster: stuck}
            exp_annotations:
              summary: Cluster stuck is not ready for failover
              description: A failed primary would not be replaced. See the Readiness page.
              runbook_url: docs/reference/alerts.md#not-ready
      - eval_time: 15s
        alertname: FailoverPrimaryLost
        exp_alerts: []

  - name: a dashboard that vanishes from service discovery raises an alert
    interval: 15s
    input_series:
      - {series: 'up{job="failover", instance="one"}', values: 1x4 stale}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 2m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - {labels: '{alertname="FailoverDashboardAbsent"}', value: 1}

  - name: a dead single-node cluster and an unmonitored cluster raise alerts
    interval: 15s
    input_series:
      - {series: 'up{job="failover", instance="one"}', values: 1x20}
      # Without a standby to confirm the failure, the primary stays suspected.
      - {series: 'failover_cluster_diagnosis{cluster="single", diagnosis="primary_suspected", instance="one"}', values: 1x20}
      - {series: 'failover_node_up{cluster="single", node="a", region="eu", instance="one"}', values: 0x20}
      - {series: 'failover_cluster_diagnosis{cluster="unprobed", diagnosis="unknown", instance="one"}', values: 1x20}
      - {series: 'failover_node_role{cluster="unprobed", node="a", region="eu", role="primary", instance="one"}', values: 0x20}
      - {series: 'failover_cluster_diagnosis{cluster="no-nodes", diagnosis="unknown", instance="one"}', values: 1x20}
    promql_expr_test:
      - expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="FailoverNoPrimary", cluster="single"}', value: 1}
          - {labels: '{alertname="FailoverNotMonitored", cluster="unprobed"}', value: 1}

  - name: WAL removal, blocked consumers and archive faults raise alerts
    interval: 15s
    input_series:
      - {series: 'up{job="failover", instance="one"}', values: 1x20}
      - {series: 'failover_node_wal_removal_seconds{cluster="orders", node="b", region="us", instance="one"}', values: 900x20}
      - {series: 'failover_node_wal_removal_seconds{cluster="orders", node="c", region="us", instance="one"}', values: 9000x20}
      - {series: 'failover_readiness_findings{check="logical-consumers-blocked", instance="one"}', values: 1x20}
      - {series: 'failover_readiness_findings{check="archiving-stalled", instance="one"}', values: 1x20}
      - {series: 'failover_readiness_findings{check="archive-gap", instance="one"}', values: 1x20}
      - {series: 'failover_readiness_findings{check="archiving-stopped", instance="one"}', values: 1x20}
      - {series: 'failover_readiness_findings{check="protection-lost", instance="one"}', values: 1x20}
      - {series: 'failover_readiness_findings{check="primary-unrouted", instance="one"}', values: 1x20}
      - {series: 'failover_readiness_findings{check="slot-retains-wal", instance="one"}', values: 1x20}
      - {series: 'failover_readiness_findings{check="consumer-lost", instance="one"}', values: 1x20}
      - {series: 'failover_readiness_findings{check="load-balancer-lost", instance="one"}', values: 1x20}
      - {series: 'failover_readiness_findings{check="application-locked-out", instance="one"}', values: 1x20}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="FailoverWalAtRisk"}', value: 1}
          - {labels: '{alertname="FailoverLogicalConsumersBlocked"}', value: 1}
          - {labels: '{alertname="FailoverArchivingFails"}', value: 1}
          - {labels: '{alertname="FailoverArchiveGap"}', value: 1}
          - {labels: '{alertname="FailoverArchivingStopped"}', value: 1}
          - {labels: '{alertname="FailoverProtectionLost"}', value: 1}
          - {labels: '{alertname="FailoverClientsMisrouted"}', value: 1}
          - {labels: '{alertname="FailoverSlotRetainsWal"}', value: 1}
          - {labels: '{alertname="FailoverConsumerLost"}', value: 1}
          - {labels: '{alertname="FailoverLoadBalancerLost"}', value: 1}
          - {labels: '{alertname="FailoverApplicationLockedOut"}', value: 1}

  - name: one member's view makes a group unprotected, and all views make it unavailable
    interval: 1m
    input_series:
      - {series: 'up{job="failover", instance="one"}', values: 1x12}
      - {series: 'failover_group_protected{job="failover", instance="one"}', values: 1 1 0x5 1x4}
      - {series: 'failover_group_available{job="failover", instance="one"}', values: 1 1 0x5 1x4}
      - {series: 'failover_group_protected{job="failover", instance="two"}', values: 1x4 0x2 1x4}
      - {series: 'failover_group_available{job="failover", instance="two"}', values: 1x4 0x2 1x4}
      - {series: 'failover_group_warnings{job="failover", instance="two"}', values: 1x12}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - {labels: '{alertname="FailoverGroupNotProtected"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="FailoverGroupNotProtected"}', value: 1}
          - {labels: '{alertname="FailoverGroupUnavailable"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="FailoverGroupWarning"}', value: 1}
