# Prometheus rules. Critical alerts should page the on-call engineer; warnings can wait for working hours. A cluster
# is identified by the job label and, on Kubernetes, the namespace label. Each alert refers to its section in
# docs/how-to/runbook.md, which ships with the packages. docs/how-to/monitor.md explains how to turn these references
# into links.
groups:
  # Recording rules share a group with their alerts, because evaluation is ordered only within a group.
  - name: gramme-objectives
    rules:
      # Service level per bucket, across all nodes. Objectives are bucket or node settings, so no target is hard-coded
      # here. The first rule records the share of requests that may miss the objective.
      - record: gramme:objective:allowed
        expr: 1 - max by (job, namespace, bucket, objective) (gramme_objective_ratio)
      - record: gramme:requests:rate5m
        expr: sum by (job, namespace, bucket, objective) (rate(gramme_objective_requests_total[5m]))
      - record: gramme:missed:rate5m
        expr: sum by (job, namespace, bucket, objective) (rate(gramme_objective_missed_total[5m]))

      # Fires at 14.4 times the burn rate that spends the budget in a month. Ignores up to 10 missed requests.
      - alert: GrammeBudgetBurnsFast
        expr: |
          avg_over_time(gramme:missed:rate5m[1h]) / avg_over_time(gramme:requests:rate5m[1h])
            > 14.4 * gramme:objective:allowed
          and gramme:missed:rate5m / gramme:requests:rate5m > 14.4 * gramme:objective:allowed
          and avg_over_time(gramme:missed:rate5m[1h]) * 3600 > 10
        labels: {severity: critical}
        annotations:
          summary: "bucket {{ $labels.bucket }}: {{ $value | humanizePercentage }} of requests in the last hour missed the {{ $labels.objective }} objective; the monthly error budget will last about two days at most"
          runbook: docs/how-to/runbook.md#grammebudgetburnsfast
      - alert: GrammeBudgetBurnsSlowly
        expr: |
          avg_over_time(gramme:missed:rate5m[6h]) / avg_over_time(gramme:requests:rate5m[6h])
            > 6 * gramme:objective:allowed
          and avg_over_time(gramme:missed:rate5m[30m]) / avg_over_time(gramme:requests:rate5m[30m])
            > 6 * gramme:objective:allowed
          and avg_over_time(gramme:missed:rate5m[30m]) * 1800 > 10
        labels: {severity: warning}
        annotations:
          summary: "bucket {{ $labels.bucket }}: {{ $value | humanizePercentage }} of requests in the last six hours missed the {{ $labels.objective }} objective; the monthly error budget will last five days at most"
          runbook: docs/how-to/runbook.md#grammebudgetburnsslowly

  - name: gramme
    rules:
      # The other critical alerts need the metrics of a running node.
      - alert: GrammeClusterDown
        expr: |
          max by (job, namespace) (last_over_time(gramme_build_info[1d]))
            unless max by (job, namespace) (gramme_build_info)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "no node of {{ $labels.job }} can be scraped: the whole cluster is down, or Prometheus cannot reach it"
          runbook: docs/how-to/runbook.md#grammeclusterdown
      - alert: GrammeQuorumLost
        expr: max by (job, namespace) (gramme_ring_partitions{state="without_quorum"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $value }} partitions fail reads or writes:
            {{- range printf "max by (member, reason) (gramme_member_trouble{job='%s', namespace='%s'})"
            $labels.job $labels.namespace | query | sortByLabel "reason" | sortByLabel "member" }} {{ .Labels.member }} ({{ .Labels.reason }}){{ end }}
          runbook: docs/how-to/runbook.md#grammequorumlost
      # GrammeQuorumLost covers the case in which the owners are down.
      - alert: GrammeStrongKeysStopped
        expr: |
          max by (job, namespace) (gramme_member_trouble{reason=~"strong-no-majority|strong-needs-recovery"}) > 0
          unless max by (job, namespace) (gramme_ring_partitions{state="without_quorum"}) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Some strong keys and locks are unavailable, because too few of their owners vote
          runbook: docs/how-to/runbook.md#grammestrongkeysstopped
      # The delay is longer than a node restart.
      - alert: GrammeQuorumInDanger
        expr: max by (job, namespace) (gramme_ring_partitions{state="degraded"}) > 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $value }} partitions have an unavailable owner and may lose quorum if another node fails:
            {{- range printf "max by (member, reason) (gramme_member_trouble{job='%s', namespace='%s'})"
            $labels.job $labels.namespace | query | sortByLabel "reason" | sortByLabel "member" }} {{ .Labels.member }} ({{ .Labels.reason }}){{ end }}
          runbook: docs/how-to/runbook.md#grammequorumindanger
      # The delay is the spares' setting node.replaceAfter, or 30 minutes without a spare.
      - alert: GrammeCopiesMissing
        expr: max by (job, namespace) (gramme_replacement_overdue) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: A node has been down for longer than the replacement delay, and nothing restores its copies
          runbook: docs/how-to/runbook.md#grammecopiesmissing
      - alert: GrammeNodeDead
        expr: max by (job, namespace, member) (gramme_member_trouble{reason="dead"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} is reported dead by other nodes"
          runbook: docs/how-to/runbook.md#grammenodedead
      # Matches Gramme nodes regardless of the job name.
      - alert: GrammeNodeNotScraped
        expr: up == 0 and on (job, namespace, instance) last_over_time(gramme_build_info[1d])
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped: the node is down or its admin port is unreachable"
          runbook: docs/how-to/runbook.md#grammenodenotscraped
      - alert: GrammeNodeUnwell
        expr: max by (job, namespace, member, reason) (gramme_member_trouble{reason!~"dead|disk-full|certificate-ends|strong-no-majority|strong-needs-recovery|region-.*"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} is unhealthy: {{ $labels.reason }}"
          runbook: docs/how-to/runbook.md#grammenodeunwell
      - alert: GrammeWarning
        expr: max by (job, namespace, member, reason) (gramme_member_warning) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.member $labels.job }} needs attention: {{ $labels.reason }}"
          runbook: docs/how-to/runbook.md#grammewarning
      # A risk that a cluster has always had is its operator's choice. Other alerts cover unavailable owners.
      # While an owner is unavailable, graver risks hide the others, so a zero from that time proves no protection.
      - alert: GrammeRedundancyLost
        expr: |
          max by (job, namespace, risk) (gramme_single_failure_risk) > 0
            and min_over_time((
              max by (job, namespace, risk) (gramme_single_failure_risk)
                unless on (job, namespace) gramme_ring_partitions{state=~"degraded|without_quorum"} > 0
            )[1d:5m]) == 0
            unless on (job, namespace) gramme_ring_partitions{state=~"degraded|without_quorum"} > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "the cluster would no longer survive or heal a single failure: {{ $labels.risk }}"
          runbook: docs/how-to/runbook.md#grammeredundancylost

      # For these reasons, the member label names a region. Its nodes are not reported dead one by one.
      - alert: GrammeRegionUnreachable
        expr: max by (job, namespace, member) (gramme_member_trouble{reason="region-unreachable"}) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "the region {{ $labels.member }} is down, or cut off from another region"
          runbook: docs/how-to/runbook.md#grammeregionunreachable
      # The threshold is the nodes' setting regions.maxLag.
      - alert: GrammeRegionLags
        expr: |
          max by (job, namespace, member) (gramme_member_trouble{reason="region-lag"}) > 0
            unless max by (job, namespace, member) (gramme_member_trouble{reason="region-unreachable"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the replication lag towards the region {{ $labels.member }} exceeds regions.maxLag, so it lacks recent writes"
          runbook: docs/how-to/runbook.md#grammeregionlags

      # These series exist only while backups are on. The minimum ignores a node that is cut off from the agent.
      - alert: GrammeBackupStalled
        expr: min by (job, namespace) (gramme_backup_lag_seconds) >= 300
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "the backup is {{ $value | humanizeDuration }} behind, so recent writes cannot be restored"
          runbook: docs/how-to/runbook.md#grammebackupstalled
      - alert: GrammeBackupDamaged
        expr: max by (job, namespace) (gramme_backup_damaged_objects) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: the backup has damaged or missing objects, so some times cannot be restored
          runbook: docs/how-to/runbook.md#grammebackupdamaged

      - alert: GrammeDiskFull
        expr: gramme_storage_full == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} rejects new values because its disk is full"
          runbook: docs/how-to/runbook.md#grammediskfull
      - alert: GrammeDiskFillsUp
        expr: predict_linear(gramme_storage_bytes{kind="free"}[6h], 3 * 86400) < 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "the disk of {{ $labels.instance }} will be full within three days at the rate of the last six hours"
          runbook: docs/how-to/runbook.md#grammediskfillsup
      # Each node has its own part of a quota, so the fullest one refuses first.
      - alert: GrammeQuotaNearlyUsed
        expr: max by (job, namespace, bucket) (gramme_bucket_quota_used_ratio) >= 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "bucket {{ $labels.bucket }} uses {{ $value | humanizePercentage }} of a node's part of its quota; at 100% it cannot grow there"
          runbook: docs/how-to/runbook.md#grammequotanearlyused
      - alert: GrammeDiskDamaged
        expr: increase(gramme_storage_errors_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} could not read records from its disk"
          runbook: docs/how-to/runbook.md#grammediskdamaged
      - alert: GrammeDiskSlow
        expr: histogram_quantile(0.99, sum by (job, namespace, instance, le) (rate(gramme_log_fsync_seconds_bucket[5m]))) > 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "an fsync on {{ $labels.instance }} takes {{ $value | humanizeDuration }} (p99), and each write waits for one"
          runbook: docs/how-to/runbook.md#grammediskslow

      - alert: GrammeClocksDiffer
        expr: max by (job, namespace) (gramme_clock_skew_seconds) > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the clocks of two nodes differ by {{ $value | humanizeDuration }}"
          runbook: docs/how-to/runbook.md#grammeclocksdiffer
      - alert: GrammeHintsGrow
        expr: delta(gramme_hints_pending[15m]) > 0 and gramme_hints_pending > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has a growing backlog of hints for other nodes"
          runbook: docs/how-to/runbook.md#grammehintsgrow
      # Hints older than hints.maxAge (3 hours by default) may be dropped.
      - alert: GrammeHintsOld
        expr: gramme_hints_oldest_seconds > 2 * 3600
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has held hints for another node for {{ $value | humanizeDuration }} and may drop them soon"
          runbook: docs/how-to/runbook.md#grammehintsold
      - alert: GrammeRepairBehind
        expr: |
          gramme_antientropy_partitions_due > 0
            unless on (job, namespace) max by (job, namespace) (gramme_member_trouble{reason=~"dead|stopped"})
        for: 2h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has had partitions due for anti-entropy for two hours"
          runbook: docs/how-to/runbook.md#grammerepairbehind
      - alert: GrammeIndexBuildStalled
        expr: |
          gramme_indexes_building > 0
            unless on (job, namespace, instance) increase(gramme_background_bytes_total{task="index"}[10m]) > 0
        for: 20m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} makes no progress in building an index"
          runbook: docs/how-to/runbook.md#grammeindexbuildstalled
      - alert: GrammeIndexOverflows
        expr: sum by (job, namespace) (increase(gramme_http_requests_total{route=~"/v1/find/.*", code="409"}[5m])) > 0
        labels: {severity: warning}
        annotations:
          summary: Finds fail because too many keys exceed the limits of an index
          runbook: docs/how-to/runbook.md#grammeindexoverflows
      - alert: GrammeReceiptsEvicted
        expr: sum by (job, namespace) (increase(gramme_document_receipts_evicted_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: A document has too many receipts, so a retried increment of it may count twice
          runbook: docs/how-to/runbook.md#grammereceiptsevicted
      - alert: GrammeCertificateEnds
        expr: gramme_tls_certificate_remaining_seconds < 7 * 86400
        labels: {severity: warning}
        annotations:
          summary: "the certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          runbook: docs/how-to/runbook.md#grammecertificateends
