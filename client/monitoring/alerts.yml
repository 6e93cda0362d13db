# SPDX-License-Identifier: MPL-2.0
# Alerts for Prometheus about nodes whose metrics it scrapes (chapterctl metrics).
groups:
  - name: chapterd
    rules:
      - alert: ChapterdDown
        expr: chapterd_up == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "chapterd on {{ $labels.instance }} does not answer"
          remedy: "systemctl status chapterd"
      - alert: ChapterdFiguresMissing
        expr: absent(chapterd_up)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus is receiving no chapterd metrics"
          remedy: "systemctl status chapterd-metrics"
      # absent() is silent as long as any other node is scraped.
      - alert: ChapterdUnreachable
        expr: up == 0 and on (job, instance) max_over_time(chapterd_up[30d])
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus cannot reach {{ $labels.instance }}, so its machine may be off"
          remedy: "check the machine and its network, then: systemctl status chapterd-metrics"
      - alert: ChapterdLogDropped
        expr: increase(chapterd_log_lines_dropped_total[1h]) > 0
        labels: {severity: info}
        annotations:
          summary: "chapterd on {{ $labels.instance }} cannot write its log"
          remedy: "chapterctl status"
      - alert: ChapterdCannotWork
        expr: chapterd_alarms{level="critical"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot save changes, or other nodes reject them"
          remedy: "chapterctl status"
      - alert: ChapterdNeedsAnEye
        expr: chapterd_alarms{level="warning"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} needs attention (warnings: {{ $value }})"
          remedy: "chapterctl status"
      - alert: ChapterdBackupDue
        expr: chapterd_backup_due == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has changes that no other machine holds, or its backups fail"
          remedy: "chapterctl status"
      - alert: ChapterdBehind
        expr: chapterd_feed_behind_seconds > 600 unless chapterd_feed_arriving == 1
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is missing changes from {{ $labels.chapter }}"
          remedy: "chapterctl status {{ $labels.chapter }}"
      - alert: ChapterdUndelivered
        expr: chapterd_undelivered_seconds > 600 unless chapterd_delivering == 1
        labels: {severity: warning}
        annotations:
          summary: "changes made at {{ $labels.instance }} have not reached HQ"
          remedy: "chapterctl status hq"
      - alert: ChapterdAlone
        expr: chapterd_node_state{state="alone"} == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not connected to any other node"
          remedy: "chapterctl doctor"
      - alert: ChapterdRestarts
        expr: resets(chapterd_turns_total[1h]) > 3
        labels: {severity: warning}
        annotations:
          summary: "chapterd on {{ $labels.instance }} keeps restarting"
          remedy: "journalctl -u chapterd"
      - alert: ChapterSilent
        expr: time() - chapterd_feed_heard_timestamp_seconds > 7 * 86400
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }} has not heard from {{ $labels.chapter }} for a week"
          remedy: "chapterctl status {{ $labels.chapter }}"
