# promtool test rules alerts.test.yaml
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - name: one replica is down and the cluster serves
    interval: 1m
    input_series:
      - { series: 'up{job="membership",instance="a:9464"}', values: "0x10" }
      - { series: 'up{job="membership",instance="b:9464"}', values: "1x10" }
      - { series: 'membership_raft_has_leader{otel_scope_membership_cluster_id="ops",otel_scope_membership_replica_id="b"}', values: "1x10" }
      - { series: 'membership_raft_has_leader{otel_scope_membership_cluster_id="ops",otel_scope_membership_replica_id="c"}', values: "1x10" }
    alert_rule_test:
      - eval_time: 5m
        alertname: MembershipReplicaDown
        exp_alerts:
          - exp_labels: { severity: warning, job: membership, instance: "a:9464" }
            exp_annotations:
              summary: The replica at a:9464 does not respond.
              description: Start the replica, or check the network. A cluster of three needs two running replicas, and a cluster of five needs three.
      - { eval_time: 5m, alertname: MembershipNoLeader, exp_alerts: [] }

  - name: nobody leads one of two clusters
    interval: 1m
    input_series:
      - { series: 'membership_raft_has_leader{otel_scope_membership_cluster_id="ops",otel_scope_membership_replica_id="a"}', values: "1 0x10" }
      - { series: 'membership_raft_has_leader{otel_scope_membership_cluster_id="ops",otel_scope_membership_replica_id="b"}', values: "0x11" }
      - { series: 'membership_raft_has_leader{otel_scope_membership_cluster_id="other",otel_scope_membership_replica_id="a"}', values: "1x11" }
    alert_rule_test:
      - { eval_time: 1m, alertname: MembershipNoLeader, exp_alerts: [] }
      - eval_time: 5m
        alertname: MembershipNoLeader
        exp_alerts:
          - exp_labels: { severity: critical, otel_scope_membership_cluster_id: ops }
            exp_annotations:
              summary: Cluster ops has no leader, so it accepts no changes.
              description: Check that a majority of the replicas runs and that they can connect to one another. 'membership health' reports the cause.

  - name: one of three clusters has lost its spare voters
    interval: 1m
    input_series:
      - { series: 'membership_raft_voters{otel_scope_membership_cluster_id="ops",otel_scope_membership_replica_id="a"}', values: "5x20" }
      - { series: 'membership_raft_failures_tolerated{otel_scope_membership_cluster_id="ops",otel_scope_membership_replica_id="a"}', values: "0x20" }
      - { series: 'membership_raft_voters{otel_scope_membership_cluster_id="other",otel_scope_membership_replica_id="a"}', values: "5x20" }
      - { series: 'membership_raft_failures_tolerated{otel_scope_membership_cluster_id="other",otel_scope_membership_replica_id="a"}', values: "1x20" }
      - { series: 'membership_raft_voters{otel_scope_membership_cluster_id="alone",otel_scope_membership_replica_id="a"}', values: "1x20" }
      - { series: 'membership_raft_failures_tolerated{otel_scope_membership_cluster_id="alone",otel_scope_membership_replica_id="a"}', values: "0x20" }
    alert_rule_test:
      - eval_time: 15m
        alertname: MembershipNoSpareVoter
        exp_alerts:
          - exp_labels: { severity: warning, otel_scope_membership_cluster_id: ops }
            exp_annotations:
              summary: Cluster ops survives no further failure.
              description: Repair or replace the voters that 'membership health' reports. A cluster of two voters needs a third one.

  - name: an invariant is broken until the records are corrected
    interval: 1m
    input_series:
      - { series: 'membership_invariants_broken{otel_scope_membership_replica_id="a"}', values: "1x10 0x10" }
      # After the correction, a replica that restarts from its old snapshot reports the invariant for a moment.
      - { series: 'membership_invariants_broken{otel_scope_membership_replica_id="b"}', values: "0x7 1 0x12" }
    alert_rule_test:
      - eval_time: 8m
        alertname: MembershipInvariantBroken
        exp_alerts:
          - exp_labels: { severity: warning, otel_scope_membership_replica_id: a }
            exp_annotations:
              summary: The state of replica a breaks an invariant.
              description: The command 'membership health' names the records. Correct them as the repair guide describes, and report the bug.
      - { eval_time: 12m, alertname: MembershipInvariantBroken, exp_alerts: [] }

  - name: a replica with many troubles
    interval: 1m
    input_series:
      - { series: 'membership_fenced{otel_scope_membership_replica_id="a"}', values: "1x90" }
      - { series: 'membership_raft_term{otel_scope_membership_replica_id="a"}', values: "1+1x90" }
      - { series: 'membership_apply_lag{otel_scope_membership_replica_id="a"}', values: "5000x90" }
      - { series: 'membership_log_fsync_duration_seconds_sum{otel_scope_membership_replica_id="a"}', values: "0+60x90" }
      - { series: 'membership_log_fsync_duration_seconds_count{otel_scope_membership_replica_id="a"}', values: "0+120x90" }
      - { series: 'membership_clock_skewed{otel_scope_membership_replica_id="a"}', values: "1x90" }
      - { series: 'membership_credentials_refused_total{otel_scope_membership_replica_id="a",membership_code="auth_failed"}', values: "0+120x90" }
      - { series: 'membership_join_keys_expiring{otel_scope_membership_cluster_id="ops",membership_network_id="1"}', values: "1x90" }
      - { series: 'membership_backup_age_seconds{otel_scope_membership_replica_id="a"}', values: "90000+60x90" }
      - { series: 'membership_state_size_bytes{otel_scope_membership_replica_id="a"}', values: "85x90" }
      - { series: 'membership_state_limit_bytes{otel_scope_membership_replica_id="a"}', values: "100x90" }
      - { series: 'membership_rooms_usage{otel_scope_membership_replica_id="a"}', values: "0.85x90" }
      - { series: 'membership_wire_usage{otel_scope_membership_replica_id="a"}', values: "0.85x90" }
      - { series: 'membership_expiry_hold_seconds{otel_scope_membership_replica_id="a"}', values: "86400-60x90" }
      - { series: 'membership_lease_grace_seconds{otel_scope_membership_replica_id="a"}', values: "0x90" }
      - { series: 'membership_leases{otel_scope_membership_replica_id="a"}', values: "120x90" }
      - { series: 'membership_leases_overdue{otel_scope_membership_replica_id="a"}', values: "40x90" }
      - { series: 'membership_certificate_remaining_seconds{otel_scope_membership_replica_id="a",membership_certificate="peers"}', values: "600000-60x90" }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 80m
        exp_samples:
          - { labels: '{alertname="MembershipReplicaFenced"}', value: 1 }
          - { labels: '{alertname="MembershipElectionsRepeat"}', value: 1 }
          - { labels: '{alertname="MembershipReplicaBehind"}', value: 1 }
          - { labels: '{alertname="MembershipDiskSlow"}', value: 1 }
          - { labels: '{alertname="MembershipClockSkewed"}', value: 1 }
          - { labels: '{alertname="MembershipCertificateExpires"}', value: 1 }
          - { labels: '{alertname="MembershipCredentialsGuessed"}', value: 1 }
          - { labels: '{alertname="MembershipBackupOld"}', value: 1 }
          - { labels: '{alertname="MembershipJoinKeyExpires"}', value: 1 }
          - { labels: '{alertname="MembershipStateNearlyFull"}', value: 1 }
          - { labels: '{alertname="MembershipRoomNearlyFull"}', value: 1 }
          - { labels: '{alertname="MembershipConnectionsNearlyFull"}', value: 1 }
          - { labels: '{alertname="MembershipExpiryDelayed"}', value: 1 }
          - { labels: '{alertname="MembershipLeasesOverdue"}', value: 1 }

  - name: a healthy replica
    interval: 1m
    input_series:
      - { series: 'up{job="membership",instance="a:9464"}', values: "1x30" }
      - { series: 'membership_raft_has_leader{otel_scope_membership_cluster_id="ops",otel_scope_membership_replica_id="a"}', values: "1x30" }
      - { series: 'membership_fenced{otel_scope_membership_replica_id="a"}', values: "0x30" }
      - { series: 'membership_leases{otel_scope_membership_replica_id="a"}', values: "1000x30" }
      - { series: 'membership_leases_overdue{otel_scope_membership_replica_id="a"}', values: "40x30" }
      - { series: 'membership_invariants_broken{otel_scope_membership_replica_id="a"}', values: "0x30" }
      - { series: 'membership_raft_term{otel_scope_membership_replica_id="a"}', values: "1x10 2x19" }
      - { series: 'membership_apply_lag{otel_scope_membership_replica_id="a"}', values: "3x30" }
      - { series: 'membership_log_fsync_duration_seconds_sum{otel_scope_membership_replica_id="a"}', values: "0+1x30" }
      - { series: 'membership_log_fsync_duration_seconds_count{otel_scope_membership_replica_id="a"}', values: "0+1000x30" }
      - { series: 'membership_clock_skewed{otel_scope_membership_replica_id="a"}', values: "0x30" }
      - { series: 'membership_backup_age_seconds{otel_scope_membership_replica_id="a"}', values: "0+60x30" }
      - { series: 'membership_state_size_bytes{otel_scope_membership_replica_id="a"}', values: "70x30" }
      - { series: 'membership_state_limit_bytes{otel_scope_membership_replica_id="a"}', values: "0x10 100x19" }
      - { series: 'membership_rooms_usage{otel_scope_membership_replica_id="a"}', values: "0.7x30" }
      - { series: 'membership_wire_usage{otel_scope_membership_replica_id="a"}', values: "0.7x30" }
      - { series: 'membership_certificate_remaining_seconds{otel_scope_membership_replica_id="a",membership_certificate="peers"}', values: "5000000-60x30" }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 25m, exp_samples: [] }
