# Alert rules for Prometheus. The scrape job of the nodes must have the name "fulcrum".
groups:
  - name: fulcrum
    rules:
      # Keeps the name of a node that does not answer.
      - record: instance:fulcrum_node_info:last
        expr: |
          fulcrum_node_info
            or on (job, instance) (last_over_time(instance:fulcrum_node_info:last[1h]) and on (job, instance) up == 0)

      - alert: FulcrumNodeDown
        expr: |
          up{job="fulcrum"} == 0
            unless on (job, instance) (instance:fulcrum_node_info:last and on (job, site, node) fulcrum_node_off == 1)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The node at {{ $labels.instance }} does not answer."
          description: "Its programs on other nodes end after timeout.reconnect without it; other programs may still run. Run `fulcrum doctor` there."

      - alert: FulcrumProgramLost
        expr: fulcrum_programs{state="lost"} > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has lost programs with their host."
          description: "`fulcrum ps` shows them for five minutes, and `journalctl -u fulcrum` shows the cause."

      - alert: FulcrumJobInDoubt
        expr: fulcrum_jobs_in_doubt > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "A job stays frozen on {{ $labels.instance }}, because its move is in doubt."
          description: "`fulcrum jobs --state in-doubt` names the job. If the other node does not return, run `fulcrum resolve`."

      # A node counts its lost jobs while it starts. So the first sample after a start may already contain them.
      - alert: FulcrumJobLost
        expr: |
          increase(fulcrum_jobs_lost_total[15m]) > 0
            or (fulcrum_jobs_lost_total > 0 and on (job, instance) (time() - fulcrum_start_time_seconds < 15 * 60))
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has lost jobs."
          description: "`fulcrum jobs --state lost` names the jobs. Their owners must start them again."

      - alert: FulcrumJobStoredLong
        expr: fulcrum_jobs_stored_oldest_seconds > 30 * 86400
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} sees a job that has been stored for more than 30 days."
          description: "`fulcrum jobs --state stored` names the jobs. Resume them, or end them with `fulcrum kill`."

      - alert: FulcrumJobUnprotected
        expr: fulcrum_jobs_protected_overdue > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has a protected job that has got no usable checkpoint for three intervals."
          description: "`fulcrum jobs` names the job and the cause."

      - alert: FulcrumNodeNotResponding
        expr: fulcrum_nodes_not_responding > 0
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} gets no answer from a node of its site."
          description: "`fulcrum nodes` names the node. Its programs may still run; do not start them again yet."

      - alert: FulcrumProgramsUnreachable
        expr: fulcrum_programs_unreachable > 0
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot reach some of its programs."
          description: "They continue if their host answers within timeout.peer. `fulcrum ps` shows them."

      - alert: FulcrumClusterSplit
        expr: |
          sum by (job, instance) (fulcrum_nodes) * on (job, instance) group_left (site) fulcrum_node_info
            < on (job, site) group_left () count by (job, site) (fulcrum_node_info)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} does not see all running nodes of its site."
          description: "Run `fulcrum doctor` there."

      - alert: FulcrumGossipOld
        expr: fulcrum_gossip_age_seconds > 20
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} decides with old reports of other nodes."
          description: "`fulcrum nodes` shows which node is silent."

      - alert: FulcrumMovesRolledBack
        expr: sum without (cause) (increase(fulcrum_moves_total{result="rolled_back"}[15m])) > 3
        labels:
          severity: warning
        annotations:
          summary: "Moves of the programs of {{ $labels.instance }} fail repeatedly."
          description: "The programs continue where they were. `journalctl -u fulcrum` shows the causes."

      - alert: FulcrumLongFreezes
        expr: histogram_quantile(0.9, rate(fulcrum_move_frozen_seconds_bucket[30m])) > 10
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "Moves freeze programs of {{ $labels.instance }} for more than 10 s."
          description: "Check the network, or lower the aggressiveness with `fulcrum policy`."

      - alert: FulcrumMemoryStall
        expr: fulcrum_stall_ratio{resource="memory"} > 0.2
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Programs on {{ $labels.instance }} wait for memory."
          description: "`fulcrum explain PID best` shows why a large program does not leave."

      - alert: FulcrumCertificateExpiring
        expr: fulcrum_certificate_expiry_timestamp_seconds - time() < 5 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires within five days."
          description: "Replace the file tls.certificate. The node reloads it automatically."
