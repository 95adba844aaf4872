# Prometheus rules: what wakes people (severity critical) and what can wait until the morning (warning). One job is one cluster.
# Each alert names its section in docs/how-to/runbook.md, which packages bring along; docs/how-to/monitor.md says how to make
# links of that.
groups:
  # Records and the alerts that read them are one group, since only the rules of one group are evaluated in order.
  - name: gramme-objectives
    rules:
      # Of each bucket, what clients of all nodes got. What is asked of a bucket is a setting of it, or of the nodes; so no number
      # of an objective stands here. The share of requests that may miss it:
      - record: gramme:objective:allowed
        expr: 1 - max by (job, bucket, objective) (gramme_objective_ratio)
      - record: gramme:requests:rate5m
        expr: sum by (job, bucket, objective) (rate(gramme_objective_requests_total[5m]))
      - record: gramme:missed:rate5m
        expr: sum by (job, bucket, objective) (rate(gramme_objective_missed_total[5m]))

      # 14.4 times the pace at which a budget lasts a month. A handful of requests wakes nobody.
      - alert: GrammeBudgetBurnsFast
        expr: |
          avg_over_time(gramme:missed:rate5m[1h]) / avg_over_time(gramme:requests:rate5m[1h])
            > 14.4 * gramme:objective:allowed
          and gramme:missed:rate5m / gramme:requests:rate5m > 14.4 * gramme:objective:allowed
          and avg_over_time(gramme:missed:rate5m[1h]) * 3600 > 10
        labels: {severity: critical}
        annotations:
          summary: "bucket {{ $labels.bucket }}: {{ $value | humanizePercentage }} of the requests of an hour missed the objective of {{ $labels.objective }}, and a month's budget is gone in two days"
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
          summary: "bucket {{ $labels.bucket }}: {{ $value | humanizePercentage }} of the requests of six hours missed the objective of {{ $labels.objective }}, and a month's budget is gone in five days"
          runbook: docs/how-to/runbook.md#grammebudgetburnsslowly

  - name: gramme
    rules:
      - alert: GrammeQuorumLost
        expr: max by (job) (gramme_ring_partitions{state="without_quorum"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $value }} partitions lack a majority of their owners:
            {{- range printf "max by (member, reason) (gramme_member_trouble{job='%s'})" $labels.job | query
            | sortByLabel "reason" | sortByLabel "member" }} {{ .Labels.member }} ({{ .Labels.reason }}){{ end }}
          runbook: docs/how-to/runbook.md#grammequorumlost
      # Longer than a restart takes.
      - alert: GrammeQuorumInDanger
        expr: max by (job) (gramme_ring_partitions{state="degraded"}) > 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $value }} partitions miss an owner, and the next node that fails may take their quorum:
            {{- range printf "max by (member, reason) (gramme_member_trouble{job='%s'})" $labels.job | query
            | sortByLabel "reason" | sortByLabel "member" }} {{ .Labels.member }} ({{ .Labels.reason }}){{ end }}
          runbook: docs/how-to/runbook.md#grammequorumindanger
      - alert: GrammeNodeDead
        expr: max by (job, member) (gramme_member_trouble{reason="dead"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} is dead, as other nodes see it"
          runbook: docs/how-to/runbook.md#grammenodedead
      # Whatever its job is called.
      - alert: GrammeNodeNotScraped
        expr: up == 0 and on (job, instance) last_over_time(gramme_build_info[1d])
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer Prometheus: it is down, or its admin port cannot be reached"
          runbook: docs/how-to/runbook.md#grammenodenotscraped
      - alert: GrammeNodeUnwell
        expr: max by (job, member, reason) (gramme_member_trouble{reason!~"dead|disk-full|certificate-ends"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} is not well: {{ $labels.reason }}"
          runbook: docs/how-to/runbook.md#grammenodeunwell

      - alert: GrammeDiskFull
        expr: gramme_storage_full == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} takes no new values: its disk is full"
          runbook: docs/how-to/runbook.md#grammediskfull
      - alert: GrammeDiskFillsUp
        expr: predict_linear(gramme_storage_bytes{kind="free"}[6h], 3 * 86400) < 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "the disk of {{ $labels.instance }} is full within three days if it goes on as in the last six hours"
          runbook: docs/how-to/runbook.md#grammediskfillsup
      - alert: GrammeDiskDamaged
        expr: increase(gramme_storage_errors_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} could not read records of its disk"
          runbook: docs/how-to/runbook.md#grammediskdamaged
      - alert: GrammeDiskSlow
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(gramme_log_fsync_seconds_bucket[5m]))) > 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "an fsync on {{ $labels.instance }} takes {{ $value | humanizeDuration }} (p99), and each write waits for one"
          runbook: docs/how-to/runbook.md#grammediskslow

      - alert: GrammeClocksDiffer
        expr: max by (job) (gramme_clock_skew_seconds) > 0.5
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
          summary: "{{ $labels.instance }} keeps more and more writes for other nodes"
          runbook: docs/how-to/runbook.md#grammehintsgrow
      # From hints.maxAge on, 3 hours, they may be dropped.
      - alert: GrammeHintsOld
        expr: gramme_hints_oldest_seconds > 2 * 3600
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has kept writes for another node for {{ $value | humanizeDuration }}, and drops them soon"
          runbook: docs/how-to/runbook.md#grammehintsold
      - alert: GrammeRepairBehind
        expr: |
          gramme_antientropy_partitions_due > 0
            unless on (job) max by (job) (gramme_member_trouble{reason=~"dead|stopped"})
        for: 2h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has had partitions to compare with other owners for two hours"
          runbook: docs/how-to/runbook.md#grammerepairbehind
      - alert: GrammeCertificateEnds
        expr: gramme_tls_certificate_remaining_seconds < 7 * 86400
        labels: {severity: warning}
        annotations:
          summary: "the certificate of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}"
          runbook: docs/how-to/runbook.md#grammecertificateends
