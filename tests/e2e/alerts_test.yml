# SPDX-License-Identifier: MPL-2.0
# What each kind of alert needs to fire, and what it does not fire for (promtool test rules).
rule_files: [../../client/monitoring/alerts.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'chapterd_up{instance="fr"}', values: "1x5 0x20"}
      - {series: 'chapterd_alarms{instance="fr",level="passing"}', values: "3x30"}
      - {series: 'chapterd_feed_behind_seconds{instance="fr",chapter="lu"}', values: "0+60x30"}
    alert_rule_test:
      - {eval_time: 5m, alertname: ChapterdDown}
      - eval_time: 9m
        alertname: ChapterdDown
        exp_alerts:
          - exp_labels: {severity: critical, instance: fr}
            exp_annotations:
              summary: "chapterd on fr does not answer"
              remedy: "systemctl status chapterd"
      - {eval_time: 20m, alertname: ChapterdNeedsAnEye}
      - {eval_time: 10m, alertname: ChapterdBehind}
      - eval_time: 12m
        alertname: ChapterdBehind
        exp_alerts:
          - exp_labels: {severity: warning, instance: fr, chapter: lu}
            exp_annotations:
              summary: "fr is missing changes from lu"
              remedy: "chapterctl status lu"
  # One of two machines is switched off.  Another job's target is not ours to report.
  - interval: 1m
    input_series:
      - {series: 'up{job="chapterd",instance="hq"}', values: "1x60"}
      - {series: 'chapterd_up{job="chapterd",instance="hq"}', values: "1x60"}
      - {series: 'up{job="chapterd",instance="fr"}', values: "1x9 0x50"}
      - {series: 'chapterd_up{job="chapterd",instance="fr"}', values: "1x9 stale"}
      - {series: 'up{job="printer",instance="fr"}', values: "0x60"}
    alert_rule_test:
      - {eval_time: 12m, alertname: ChapterdUnreachable}
      - eval_time: 55m
        alertname: ChapterdUnreachable
        exp_alerts:
          - exp_labels: {severity: critical, job: chapterd, instance: fr}
            exp_annotations:
              summary: "Prometheus cannot reach fr, so its machine may be off"
              remedy: "check the machine and its network, then: systemctl status chapterd-metrics"
  - interval: 1m
    input_series:
      - {series: 'chapterd_backup_due{instance="hq"}', values: "1x90"}
      - {series: 'chapterd_backup_due{instance="fr"}', values: "1x30 0x60"}
      - {series: 'chapterd_log_lines_dropped_total{instance="hq"}', values: "7x90"}
      - {series: 'chapterd_log_lines_dropped_total{instance="fr"}', values: "0x60 5x30"}
    alert_rule_test:
      - eval_time: 70m
        alertname: ChapterdBackupDue
        exp_alerts:
          - exp_labels: {severity: warning, instance: hq}
            exp_annotations:
              summary: "hq has changes that no other machine holds, or its backups fail"
              remedy: "chapterctl status"
      - eval_time: 70m
        alertname: ChapterdLogDropped
        exp_alerts:
          - exp_labels: {severity: info, instance: fr}
            exp_annotations:
              summary: "chapterd on fr cannot write its log"
              remedy: "chapterctl status"
