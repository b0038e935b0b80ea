# Alerts for Prometheus. They expect a job named membership that scrapes /metrics of each replica.
groups:
  - name: membership
    rules:
      - alert: MembershipReplicaDown
        expr: up{job="membership"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: The replica at {{ $labels.instance }} does not respond.
          description: Start the replica, or check the network. A cluster of three needs two running replicas, and a cluster of five needs three.

      - alert: MembershipNoLeader
        # Each replica reports whether it knows a leader, so the rule also works in a Prometheus that scrapes only one replica.
        expr: max by (otel_scope_membership_cluster_id) (membership_raft_has_leader) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Cluster {{ $labels.otel_scope_membership_cluster_id }} has no leader, so it accepts no changes.
          description: Check that a majority of the replicas runs and that they can connect to one another. 'membership health' reports the cause.

      - alert: MembershipNoSpareVoter
        # A cluster of one replica never survives a failure, so the rule leaves it out.
        expr: max by (otel_scope_membership_cluster_id) (membership_raft_failures_tolerated and membership_raft_voters > 1) == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Cluster {{ $labels.otel_scope_membership_cluster_id }} survives no further failure.
          description: Repair or replace the voters that 'membership health' reports. A cluster of two voters needs a third one.

      - alert: MembershipReplicaFenced
        expr: membership_fenced == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Replica {{ $labels.otel_scope_membership_replica_id }} does not serve. Its state may be wrong, or it has stopped permanently.
          description: See its log and 'membership health' for the next step.

      - alert: MembershipInvariantBroken
        expr: membership_invariants_broken == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The state of replica {{ $labels.otel_scope_membership_replica_id }} breaks an invariant.
          description: The command 'membership health' names the records. Correct them as the repair guide describes, and report the bug.

      - alert: MembershipElectionsRepeat
        expr: changes(membership_raft_term[15m]) > 4
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Replica {{ $labels.otel_scope_membership_replica_id }} observed more than four elections in 15 minutes.
          description: Check the load of the replicas' networks, disks and processors.

      - alert: MembershipReplicaBehind
        expr: membership_apply_lag > 1024
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Replica {{ $labels.otel_scope_membership_replica_id }} is {{ $value }} entries behind.
          description: Check the disk, network and log of this replica.

      - alert: MembershipDiskSlow
        expr: rate(membership_log_fsync_duration_seconds_sum[5m]) / rate(membership_log_fsync_duration_seconds_count[5m]) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The disk of replica {{ $labels.otel_scope_membership_replica_id }} needs {{ $value | humanizeDuration }} per flush.
          description: Use a separate disk for the data folder. Each change waits for the disks of a majority.

      - alert: MembershipClockSkewed
        expr: membership_clock_skewed == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The clock of replica {{ $labels.otel_scope_membership_replica_id }} differs too much from the clocks of a majority, so the replica cannot lead.
          description: Synchronize the clock with NTP.

      - alert: MembershipStateNearlyFull
        expr: membership_state_size_bytes / (membership_state_limit_bytes > 0) >= 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The state of replica {{ $labels.otel_scope_membership_replica_id }} has {{ $value | humanizePercentage }} of its limit.
          description: Delete records, or raise the lowest limit of the voters. From 87.5 % on, nodes cannot add records, and from 100 % on, admins cannot.

      - alert: MembershipRoomNearlyFull
        expr: membership_rooms_usage >= 0.8
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: A shared quota in the state of replica {{ $labels.otel_scope_membership_replica_id }} is {{ $value | humanizePercentage }} full.
          description: The command 'membership health' names the quota and the remedy. Once it is full, all writes that need it are rejected.

      - alert: MembershipConnectionsNearlyFull
        expr: membership_wire_usage >= 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Clients use {{ $value | humanizePercentage }} of the connections or streams of replica {{ $labels.otel_scope_membership_replica_id }}.
          description: Raise ConnectionsMax, or add a reader.

      - alert: MembershipExpiryDelayed
        expr: membership_expiry_hold_seconds + membership_lease_grace_seconds > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Replica {{ $labels.otel_scope_membership_replica_id }} delays the removal of expired records after a gap in cluster time.
          description: Check the clocks of the replicas. The command 'membership health' names the remedy.

      - alert: MembershipLeasesOverdue
        expr: membership_leases_overdue >= 5 and membership_leases_overdue >= 0.1 * membership_leases
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Replica {{ $labels.otel_scope_membership_replica_id }} has {{ $value }} nodes that have not renewed for half their lease.
          description: List them with 'membership node list --overdue', or under 'Not renewing' in the dashboard. Check the path from the machines to the hosts, or extend the leases. These nodes are deleted when the other half has passed.

      - alert: MembershipCertificateExpires
        expr: membership_certificate_remaining_seconds < 604800
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: A certificate of replica {{ $labels.otel_scope_membership_replica_id }} ({{ $labels.membership_certificate }}) expires in {{ $value | humanizeDuration }}.
          description: Renew the certificate. The replica reads the new files without a restart. Lower the limit of this rule for certificates that are valid for a week or less.

      - alert: MembershipJoinKeyExpires
        expr: max by (otel_scope_membership_cluster_id, membership_network_id) (membership_join_keys_expiring) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: An enrolling key of network {{ $labels.membership_network_id }} is in use and expires within a week.
          description: Find it with 'membership join-key list {{ $labels.membership_network_id }}'. Give new machines another key, then revoke this one. Existing members are not affected.

      - alert: MembershipCredentialsGuessed
        expr: sum by (otel_scope_membership_replica_id) (rate(membership_credentials_refused_total[5m])) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Replica {{ $labels.otel_scope_membership_replica_id }} rejects {{ $value | humanize }} credentials per second.
          description: Log event 300 contains the addresses. A client may use an old token, or an attacker may be guessing.

      - alert: MembershipBackupOld
        expr: membership_backup_age_seconds > 86400
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The newest backup of replica {{ $labels.otel_scope_membership_replica_id }} is {{ $value | humanizeDuration }} old.
          description: The replica's log contains the reason. Raise the limit of this rule when --backup-every is more than 1d.
