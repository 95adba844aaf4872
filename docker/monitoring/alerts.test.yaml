# Tests when each alert in ../helm/gramme/alerts.yaml fires. Run with: promtool test rules alerts.test.yaml
rule_files: [../helm/gramme/alerts.yaml]
evaluation_interval: 1m
# Prometheus does not order groups. In this order, an alert outside the group of its recording rules would read stale
# values.
group_eval_order: [gramme, gramme-objectives]

tests:
  - name: a healthy day
    interval: 1m
    input_series:
      - {series: 'up{job="gramme", instance="n1"}', values: "1x1440"}
      - {series: 'gramme_build_info{job="gramme", instance="n1"}', values: "1x1440"}
      - {series: 'gramme_ring_partitions{job="gramme", instance="n1", state="whole"}', values: "256x1440"}
      - {series: 'gramme_ring_partitions{job="gramme", instance="n1", state="degraded"}', values: "0x1440"}
      - {series: 'gramme_ring_partitions{job="gramme", instance="n1", state="without_quorum"}', values: "0x1440"}
      - {series: 'gramme_objective_ratio{job="gramme", instance="n1", bucket="cart", objective="availability"}', values: "0.999x1440"}
      - {series: 'gramme_objective_requests_total{job="gramme", instance="n1", bucket="cart", objective="availability"}', values: "0+6003x1440"}
      - {series: 'gramme_objective_missed_total{job="gramme", instance="n1", bucket="cart", objective="availability"}', values: "0+3x1440"}
      - {series: 'gramme_objective_ratio{job="gramme", instance="n1", bucket="cart", objective="latency"}', values: "0.99x1440"}
      - {series: 'gramme_objective_requests_total{job="gramme", instance="n1", bucket="cart", objective="latency"}', values: "0+6000x1440"}
      - {series: 'gramme_objective_missed_total{job="gramme", instance="n1", bucket="cart", objective="latency"}', values: "0+10x1440"}
      - {series: 'gramme_storage_full{job="gramme", instance="n1"}', values: "0x1440"}
      - {series: 'gramme_storage_bytes{job="gramme", instance="n1", kind="free"}', values: "200e9-1000000x1440"}
      - {series: 'gramme_storage_errors_total{job="gramme", instance="n1"}', values: "7x1440"}
      - {series: 'gramme_clock_skew_seconds{job="gramme", instance="n1"}', values: "0.02x1440"}
      - {series: 'gramme_hints_pending{job="gramme", instance="n1"}', values: "0x1440"}
      - {series: 'gramme_hints_oldest_seconds{job="gramme", instance="n1"}', values: "0x1440"}
      - {series: 'gramme_antientropy_partitions_due{job="gramme", instance="n1"}', values: "0 4 0x1438"}
      - {series: 'gramme_tls_certificate_remaining_seconds{job="gramme", instance="n1"}', values: "31e6-60x1440"}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 3h, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 1d, exp_samples: []}

  - name: a node dies after 10 minutes and returns 20 minutes later
    interval: 1m
    input_series:
      - {series: 'up{job="shop", instance="n2"}', values: "1x9 0x19 1x20"}
      - {series: 'gramme_build_info{job="shop", instance="n2"}', values: "1x9 _x20 1x20"}
      - {series: 'gramme_build_info{job="shop", instance="n1"}', values: "1x50"}
      - {series: 'up{job="another", instance="web"}', values: "0x60"}
      - {series: 'gramme_member_trouble{job="shop", instance="n1", member="n2", reason="dead"}', values: "_x10 1x19 stale"}
      - {series: 'gramme_member_trouble{job="shop", instance="n3", member="n2", reason="dead"}', values: "_x10 1x19 stale"}
      - {series: 'gramme_ring_partitions{job="shop", instance="n1", state="degraded"}', values: "0x9 256x19 0x20"}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 11m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples: [{labels: '{alertname="GrammeNodeDead"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 26m
        exp_samples:
          - {labels: '{alertname="GrammeNodeDead"}', value: 1}
          - {labels: '{alertname="GrammeNodeNotScraped"}', value: 1}
          - {labels: '{alertname="GrammeQuorumInDanger"}', value: 1}
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 32m, exp_samples: []}
    alert_rule_test:
      - alertname: GrammeQuorumInDanger
        eval_time: 26m
        exp_alerts:
          - exp_labels: {severity: critical, job: shop}
            exp_annotations:
              summary: "256 partitions have an unavailable owner and may lose quorum if another node fails: n2 (dead)"
              runbook: docs/how-to/runbook.md#grammequorumindanger

  - name: two of three nodes are down
    interval: 1m
    input_series:
      - {series: 'gramme_ring_partitions{job="shop", instance="n1", state="without_quorum"}', values: "0x4 256x10"}
      - {series: 'gramme_member_trouble{job="shop", instance="n1", member="n3", reason="stopped"}', values: "_x5 1x10"}
      - {series: 'gramme_member_trouble{job="shop", instance="n1", member="n2", reason="stopped"}', values: "_x5 1x10"}
      - {series: 'gramme_member_trouble{job="shop", instance="n1", member="n2", reason="disk-full"}', values: "_x5 1x10"}
    alert_rule_test:
      - {alertname: GrammeQuorumLost, eval_time: 5m, exp_alerts: []}
      - alertname: GrammeQuorumLost
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: critical, job: shop}
            exp_annotations:
              summary: "256 partitions fail reads or writes: n2 (disk-full) n2 (stopped) n3 (stopped)"
              runbook: docs/how-to/runbook.md#grammequorumlost

  - name: all nodes are down from minute 10 to minute 30
    interval: 1m
    input_series:
      - {series: 'up{job="shop", instance="n1"}', values: "1x9 0x19 1x20"}
      - {series: 'up{job="shop", instance="n2"}', values: "1x9 0x40"}
      - {series: 'gramme_build_info{job="shop", instance="n1"}', values: "1x9 stale _x19 1x20"}
      - {series: 'gramme_build_info{job="shop", instance="n2"}', values: "1x9 stale"}
      - {series: 'gramme_build_info{job="other", instance="m1"}', values: "1x50"}
    alert_rule_test:
      - {alertname: GrammeClusterDown, eval_time: 11m, exp_alerts: []}
      - alertname: GrammeClusterDown
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: critical, job: shop}
            exp_annotations:
              summary: "no node of shop can be scraped: the whole cluster is down, or Prometheus cannot reach it"
              runbook: docs/how-to/runbook.md#grammeclusterdown
      - {alertname: GrammeClusterDown, eval_time: 31m, exp_alerts: []}

  - name: all pods of one namespace become pending, so they are no longer targets
    interval: 1m
    input_series:
      - {series: 'up{job="shop", namespace="prod", instance="shop-0"}', values: "1x9 stale"}
      - {series: 'gramme_build_info{job="shop", namespace="prod", instance="shop-0"}', values: "1x9 stale"}
      - {series: 'up{job="shop", namespace="staging", instance="shop-0"}', values: "1x600"}
      - {series: 'gramme_build_info{job="shop", namespace="staging", instance="shop-0"}', values: "1x600"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10h
        exp_samples: [{labels: 'ALERTS{alertname="GrammeClusterDown", alertstate="firing", job="shop", namespace="prod", severity="critical"}', value: 1}]

  - name: clusters with the same job name in different namespaces are independent
    interval: 1m
    input_series:
      - {series: 'gramme_ring_partitions{job="shop", namespace="staging", instance="n1", state="without_quorum"}', values: "256x200"}
      - {series: 'gramme_member_trouble{job="shop", namespace="staging", instance="n1", member="n2", reason="dead"}', values: "1x200"}
      - {series: 'gramme_objective_ratio{job="shop", namespace="staging", instance="n1", bucket="cart", objective="availability"}', values: "0.999x200"}
      - {series: 'gramme_objective_requests_total{job="shop", namespace="staging", instance="n1", bucket="cart", objective="availability"}', values: "0+100x200"}
      - {series: 'gramme_objective_missed_total{job="shop", namespace="staging", instance="n1", bucket="cart", objective="availability"}', values: "0+50x200"}
      - {series: 'gramme_ring_partitions{job="shop", namespace="prod", instance="n1", state="without_quorum"}', values: "0x200"}
      - {series: 'gramme_member_trouble{job="shop", namespace="prod", instance="n1", member="n3", reason="lossy"}', values: "1x200"}
      - {series: 'gramme_antientropy_partitions_due{job="shop", namespace="prod", instance="n1"}', values: "5x200"}
      - {series: 'gramme_objective_ratio{job="shop", namespace="prod", instance="n1", bucket="cart", objective="availability"}', values: "0.999x200"}
      - {series: 'gramme_objective_requests_total{job="shop", namespace="prod", instance="n1", bucket="cart", objective="availability"}', values: "0+100000x200"}
      - {series: 'gramme_objective_missed_total{job="shop", namespace="prod", instance="n1", bucket="cart", objective="availability"}', values: "0x200"}
    promql_expr_test:
      - expr: count by (namespace, alertname) (ALERTS{alertstate="firing"})
        eval_time: 3h
        exp_samples:
          - {labels: '{namespace="staging", alertname="GrammeQuorumLost"}', value: 1}
          - {labels: '{namespace="staging", alertname="GrammeNodeDead"}', value: 1}
          - {labels: '{namespace="staging", alertname="GrammeBudgetBurnsFast"}', value: 1}
          - {labels: '{namespace="staging", alertname="GrammeBudgetBurnsSlowly"}', value: 1}
          - {labels: '{namespace="prod", alertname="GrammeNodeUnwell"}', value: 1}
          - {labels: '{namespace="prod", alertname="GrammeRepairBehind"}', value: 1}
    alert_rule_test:
      - alertname: GrammeQuorumLost
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: shop, namespace: staging}
            exp_annotations:
              summary: "256 partitions fail reads or writes: n2 (dead)"
              runbook: docs/how-to/runbook.md#grammequorumlost

  - name: strong keys wait for a recovery in one cluster, and their owners are down in another
    interval: 1m
    input_series:
      - {series: 'gramme_member_trouble{job="shop", instance="n1", member="n1", reason="strong-no-majority"}', values: "_x5 1x20"}
      - {series: 'gramme_member_trouble{job="shop", instance="n1", member="n2", reason="strong-needs-recovery"}', values: "_x5 1x20"}
      - {series: 'gramme_ring_partitions{job="shop", instance="n1", state="without_quorum"}', values: "0x25"}
      - {series: 'gramme_member_trouble{job="logs", instance="n1", member="n1", reason="strong-no-majority"}', values: "_x5 1x20"}
      - {series: 'gramme_ring_partitions{job="logs", instance="n1", state="without_quorum"}', values: "0x4 256x20"}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing", job="shop"}', eval_time: 6m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - {labels: 'ALERTS{alertname="GrammeStrongKeysStopped", alertstate="firing", job="shop", severity="critical"}', value: 1}
          - {labels: 'ALERTS{alertname="GrammeQuorumLost", alertstate="firing", job="logs", severity="critical"}', value: 1}

  - name: one node is running but unreachable, and another node's disk is full
    interval: 1m
    input_series:
      - {series: 'gramme_member_trouble{job="shop", instance="n1", member="n2", reason="unheard"}', values: "_x5 1x20"}
      - {series: 'gramme_member_trouble{job="shop", instance="n1", member="n3", reason="disk-full"}', values: "_x5 1x20"}
      - {series: 'gramme_member_trouble{job="shop", instance="n1", member="n1", reason="certificate-ends"}', values: "_x5 1x20"}
      - {series: 'gramme_storage_full{job="shop", instance="n3"}', values: "0x4 1x20"}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 4m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - {labels: 'ALERTS{alertname="GrammeNodeUnwell", alertstate="firing", job="shop", member="n2", reason="unheard", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="GrammeDiskFull", alertstate="firing", job="shop", instance="n3", severity="critical"}', value: 1}

  - name: 5% of one bucket's requests fail during the second hour; the objectives of other buckets allow that rate
    interval: 1m
    input_series:
      - {series: 'gramme_objective_ratio{job="shop", instance="n1", bucket="cart", objective="availability"}', values: "0.999x600"}
      - {series: 'gramme_objective_requests_total{job="shop", instance="n1", bucket="cart", objective="availability"}', values: "0+1000x600"}
      - {series: 'gramme_objective_missed_total{job="shop", instance="n1", bucket="cart", objective="availability"}', values: "0x119 0+50x60 3000x420"}
      - {series: 'gramme_objective_ratio{job="shop", instance="n1", bucket="logs", objective="availability"}', values: "0.99x600"}
      - {series: 'gramme_objective_requests_total{job="shop", instance="n1", bucket="logs", objective="availability"}', values: "0+1000x600"}
      - {series: 'gramme_objective_missed_total{job="shop", instance="n1", bucket="logs", objective="availability"}', values: "0x119 0+50x60 3000x420"}
      - {series: 'gramme_objective_ratio{job="shop", instance="n1", bucket="large", objective="availability"}', values: "0.999x600"}
      - {series: 'gramme_objective_requests_total{job="shop", instance="n1", bucket="large", objective="availability"}', values: "0+100000x600"}
      - {series: 'gramme_objective_missed_total{job="shop", instance="n1", bucket="large", objective="availability"}', values: "0x600"}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 2h, exp_samples: []}
      - expr: ALERTS{alertstate="firing", alertname="GrammeBudgetBurnsFast"}
        eval_time: 2h50m
        exp_samples: [{labels: 'ALERTS{alertname="GrammeBudgetBurnsFast", alertstate="firing", job="shop", bucket="cart", objective="availability", severity="critical"}', value: 1}]
      - {expr: 'ALERTS{alertstate="firing", alertname="GrammeBudgetBurnsFast"}', eval_time: 3h10m, exp_samples: []}
    alert_rule_test:
      - alertname: GrammeBudgetBurnsFast
        eval_time: 2h58m
        exp_alerts:
          - exp_labels: {severity: critical, job: shop, bucket: cart, objective: availability}
            exp_annotations:
              summary: "bucket cart: 4.59% of requests in the last hour missed the availability objective; the monthly error budget will last about two days at most"
              runbook: docs/how-to/runbook.md#grammebudgetburnsfast

  - name: every tenth request is slower than its objective, for a night
    interval: 1m
    input_series:
      - {series: 'gramme_objective_ratio{job="shop", instance="n1", bucket="cart", objective="latency"}', values: "0.99x600"}
      - {series: 'gramme_objective_requests_total{job="shop", instance="n1", bucket="cart", objective="latency"}', values: "0+1000x600"}
      - {series: 'gramme_objective_missed_total{job="shop", instance="n1", bucket="cart", objective="latency"}', values: "0x60 0+100x539"}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 1h, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 9h
        exp_samples: [{labels: 'ALERTS{alertname="GrammeBudgetBurnsSlowly", alertstate="firing", job="shop", bucket="cart", objective="latency", severity="warning"}', value: 1}]

  - name: one failure in a quiet night raises no alert
    interval: 1m
    input_series:
      - {series: 'gramme_objective_ratio{job="shop", instance="n1", bucket="cart", objective="availability"}', values: "0.999x600"}
      - {series: 'gramme_objective_requests_total{job="shop", instance="n1", bucket="cart", objective="availability"}', values: "0+1x600"}
      - {series: 'gramme_objective_missed_total{job="shop", instance="n1", bucket="cart", objective="availability"}', values: "0x60 5x540"}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 1h3m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 2h, exp_samples: []}

  - name: filling, damaged and slow disks
    interval: 1m
    input_series:
      - {series: 'gramme_storage_bytes{job="shop", instance="n1", kind="free"}', values: "100e9x360 100e9-50000000x600"}
      - {series: 'gramme_storage_errors_total{job="shop", instance="n2"}', values: "0x360 1x600"}
      - {series: 'gramme_log_fsync_seconds_bucket{job="shop", instance="n3", le="0.05"}', values: "0+100x360 36000+90x600"}
      - {series: 'gramme_log_fsync_seconds_bucket{job="shop", instance="n3", le="0.25"}', values: "0+100x960"}
      - {series: 'gramme_log_fsync_seconds_bucket{job="shop", instance="n3", le="+Inf"}', values: "0+100x960"}
    promql_expr_test:
      - {expr: 'count by (alertname, instance) (ALERTS{alertstate="firing"})', eval_time: 6h, exp_samples: []}
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 6h30m
        exp_samples:
          - {labels: '{alertname="GrammeDiskDamaged", instance="n2"}', value: 1}
          - {labels: '{alertname="GrammeDiskSlow", instance="n3"}', value: 1}
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 12h
        exp_samples:
          - {labels: '{alertname="GrammeDiskFillsUp", instance="n1"}', value: 1}
          - {labels: '{alertname="GrammeDiskSlow", instance="n3"}', value: 1}

  - name: clocks, hints, repair and certificates
    interval: 1m
    input_series:
      - {series: 'gramme_clock_skew_seconds{job="shop", instance="n1"}', values: "0.1x60 2x300"}
      - {series: 'gramme_hints_pending{job="shop", instance="n2"}', values: "0x60 10+10x300"}
      - {series: 'gramme_hints_oldest_seconds{job="shop", instance="n2"}', values: "0x60 60+60x300"}
      - {series: 'gramme_antientropy_partitions_due{job="shop", instance="n3"}', values: "0x60 5x300"}
      - {series: 'gramme_antientropy_partitions_due{job="less", instance="m3"}', values: "0x60 5x300"}
      - {series: 'gramme_member_trouble{job="less", instance="m3", member="m1", reason="dead"}', values: "1x360"}
      - {series: 'gramme_tls_certificate_remaining_seconds{job="shop", instance="n1"}', values: "608400-60x360"}
    promql_expr_test:
      - {expr: 'count by (alertname, instance) (ALERTS{alertstate="firing", job="shop"})', eval_time: 1h, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing", job="shop"})
        eval_time: 1h40m
        exp_samples:
          - {labels: '{alertname="GrammeCertificateEnds"}', value: 1}
          - {labels: '{alertname="GrammeClocksDiffer"}', value: 1}
          - {labels: '{alertname="GrammeHintsGrow"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing", job="shop"})
        eval_time: 3h10m
        exp_samples:
          - {labels: '{alertname="GrammeCertificateEnds"}', value: 1}
          - {labels: '{alertname="GrammeClocksDiffer"}', value: 1}
          - {labels: '{alertname="GrammeHintsGrow"}', value: 1}
          - {labels: '{alertname="GrammeHintsOld"}', value: 1}
          - {labels: '{alertname="GrammeRepairBehind"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing", job="less"})
        eval_time: 3h10m
        exp_samples: [{labels: '{alertname="GrammeNodeDead"}', value: 1}]

  - name: evicted receipts raise one alert, which ends after the last eviction
    interval: 1m
    input_series:
      - {series: 'gramme_document_receipts_evicted_total{job="shop", instance="n1"}', values: "0x30 1+5x10 51x60"}
      - {series: 'gramme_document_receipts_evicted_total{job="shop", instance="n2"}', values: "0x30 1x71"}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 30m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="GrammeReceiptsEvicted"}', value: 1}]
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 1h, exp_samples: []}

  - name: a region is cut off for 20 minutes and needs 10 more to catch up, while another is filling
    interval: 1m
    input_series:
      - {series: 'gramme_member_trouble{job="shop", instance="n1", member="us", reason="region-unreachable"}', values: "_x10 1x19 stale"}
      - {series: 'gramme_member_trouble{job="shop", instance="n2", member="us", reason="region-unreachable"}', values: "_x10 1x19 stale"}
      - {series: 'gramme_member_trouble{job="shop", instance="n1", member="us", reason="region-lag"}', values: "_x11 1x28 stale"}
      - {series: 'gramme_member_trouble{job="shop", instance="n1", member="ap", reason="region-filling"}', values: "1x60"}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 11m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="GrammeRegionUnreachable"}', value: 1}]
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 33m, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 41m, exp_samples: []}
    alert_rule_test:
      - alertname: GrammeRegionLags
        eval_time: 36m
        exp_alerts:
          - exp_labels: {severity: warning, job: shop, member: us}
            exp_annotations:
              summary: the replication lag towards the region us exceeds regions.maxLag, so it lacks recent writes
              runbook: docs/how-to/runbook.md#grammeregionlags

  - name: a backup stalls and is later stopped, while another is only out of reach of one node
    interval: 1m
    input_series:
      - {series: 'gramme_backup_lag_seconds{job="shop", instance="n1"}', values: "15x9 60+60x19 stale"}
      - {series: 'gramme_backup_lag_seconds{job="shop", instance="n2"}', values: "15x9 60+60x19 stale"}
      - {series: 'gramme_backup_lag_seconds{job="logs", instance="n1"}', values: "15x40"}
      - {series: 'gramme_backup_lag_seconds{job="logs", instance="n2"}', values: "0+60x40"}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 14m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 31m, exp_samples: []}
    alert_rule_test:
      - alertname: GrammeBackupStalled
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, job: shop}
            exp_annotations:
              summary: the backup is 6m 0s behind, so recent writes cannot be restored
              runbook: docs/how-to/runbook.md#grammebackupstalled

  - name: a verification finds damage, and a later one passes
    interval: 1m
    input_series:
      - {series: 'gramme_backup_damaged_objects{job="shop", instance="n1"}', values: "0x9 2x9 0x9"}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 9m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 20m, exp_samples: []}
    alert_rule_test:
      - alertname: GrammeBackupDamaged
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: critical, job: shop}
            exp_annotations:
              summary: the backup has damaged or missing objects, so some times cannot be restored
              runbook: docs/how-to/runbook.md#grammebackupdamaged

  - name: one node's index build stalls, while another's advances
    interval: 1m
    input_series:
      - {series: 'gramme_indexes_building{job="shop", instance="n1"}', values: "1x39 0x9"}
      - {series: 'gramme_indexes_building{job="shop", instance="n2"}', values: "1x49"}
      - {series: 'gramme_background_bytes_total{job="shop", instance="n1", task="index"}', values: "5x49"}
      - {series: 'gramme_background_bytes_total{job="shop", instance="n2", task="index"}', values: "0+1000x49"}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 19m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 41m, exp_samples: []}
    alert_rule_test:
      - alertname: GrammeIndexBuildStalled
        eval_time: 21m
        exp_alerts:
          - exp_labels: {severity: warning, job: shop, instance: n1}
            exp_annotations:
              summary: n1 makes no progress in building an index
              runbook: docs/how-to/runbook.md#grammeindexbuildstalled

  - name: a bucket nears its quota on one node, until the quota is raised
    interval: 1m
    input_series:
      - {series: 'gramme_bucket_quota_used_ratio{job="shop", instance="n1", bucket="cart"}', values: "0.79x9 0.85x9 0.4x9"}
      - {series: 'gramme_bucket_quota_used_ratio{job="shop", instance="n2", bucket="cart"}', values: "0.3x29"}
      - {series: 'gramme_bucket_quota_used_ratio{job="shop", instance="n1", bucket="posts"}', values: "0x29"}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 14m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 21m, exp_samples: []}
    alert_rule_test:
      - alertname: GrammeQuotaNearlyUsed
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, job: shop, bucket: cart}
            exp_annotations:
              summary: bucket cart uses 85% of a node's part of its quota; at 100% it cannot grow there
              runbook: docs/how-to/runbook.md#grammequotanearlyused

  - name: finds fail with an overflow for a while
    interval: 1m
    input_series:
      - {series: 'gramme_http_requests_total{job="shop", instance="n1", route="/v1/find/{bucket}/{name}", method="GET", code="409"}', values: "1x9 2+1x4 6x14"}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 9m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 21m, exp_samples: []}
    alert_rule_test:
      - alertname: GrammeIndexOverflows
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning, job: shop}
            exp_annotations:
              summary: Finds fail because too many keys exceed the limits of an index
              runbook: docs/how-to/runbook.md#grammeindexoverflows

  - name: a brake keeps a dead node from being replaced
    interval: 1m
    input_series:
      - {series: 'gramme_replacement_overdue{job="shop", instance="n1"}', values: "0x4 1x9 0x5"}
      - {series: 'gramme_replacement_overdue{job="shop", instance="n2"}', values: "0x20"}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 9m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 11m
        exp_samples:
          - {labels: 'ALERTS{alertname="GrammeCopiesMissing", alertstate="firing", job="shop", severity="critical"}', value: 1}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 16m, exp_samples: []}

  - name: a cluster that has never had a spare loses no protection when a node restarts
    interval: 1m
    input_series:
      - {series: 'gramme_single_failure_risk{job="shop", instance="n1", risk="spare"}', values: "1x8 0x2 1x60"}
      - {series: 'gramme_single_failure_risk{job="shop", instance="n2", risk="spare"}', values: "1x8 _x2 0x3 1x56"}
      - {series: 'gramme_ring_partitions{job="shop", instance="n1", state="degraded"}', values: "0x8 256x2 0x60"}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="GrammeRedundancyLost"}', eval_time: 60m, exp_samples: []}

  - name: one cluster's spare crashes, and another cluster has never had one
    interval: 1m
    input_series:
      - {series: 'gramme_member_warning{job="shop", instance="n1", member="n4", reason="spare-dead"}', values: "_x5 1x60"}
      - {series: 'gramme_single_failure_risk{job="shop", instance="n1", risk="spare"}', values: "0x4 1x60"}
      - {series: 'gramme_single_failure_risk{job="logs", instance="n1", risk="spare"}', values: "1x65"}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 9m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 40m
        exp_samples:
          - {labels: 'ALERTS{alertname="GrammeWarning", alertstate="firing", job="shop", member="n4", reason="spare-dead", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="GrammeRedundancyLost", alertstate="firing", job="shop", risk="spare", severity="warning"}', value: 1}
