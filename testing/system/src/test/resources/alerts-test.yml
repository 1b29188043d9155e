# For `promtool test rules`: all alerts fire for the node "bad", and none for the node "good".
rule_files: [../../../../../packaging/monitoring/alerts.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="fulcrum",instance="bad"}', values: '0+0x60'}
      - {series: 'up{job="fulcrum",instance="good"}', values: '1+0x60'}
      - {series: 'fulcrum_programs{job="fulcrum",instance="bad",state="lost"}', values: '1+0x60'}
      - {series: 'fulcrum_programs{job="fulcrum",instance="good",state="lost"}', values: '0+0x60'}
      - {series: 'fulcrum_jobs_in_doubt{job="fulcrum",instance="bad"}', values: '1+0x60'}
      - {series: 'fulcrum_jobs_in_doubt{job="fulcrum",instance="good"}', values: '0+0x48 1 1 0+0x9'}
      - {series: 'fulcrum_jobs_protected_overdue{job="fulcrum",instance="bad"}', values: '1+0x60'}
      - {series: 'fulcrum_jobs_protected_overdue{job="fulcrum",instance="good"}', values: '0+0x60'}
      - {series: 'fulcrum_jobs_lost_total{job="fulcrum",instance="bad"}', values: '0+0x44 1+0x15'}
      - {series: 'fulcrum_jobs_lost_total{job="fulcrum",instance="good"}', values: '3+0x60'}
      - {series: 'fulcrum_start_time_seconds{job="fulcrum",instance="good"}', values: '0+0x60'}
      - {series: 'fulcrum_nodes_not_responding{job="fulcrum",instance="bad"}', values: '1+0x60'}
      - {series: 'fulcrum_nodes_not_responding{job="fulcrum",instance="good"}', values: '0+0x60'}
      - {series: 'fulcrum_programs_unreachable{job="fulcrum",instance="bad"}', values: '1+0x60'}
      - {series: 'fulcrum_programs_unreachable{job="fulcrum",instance="good"}', values: '0+0x60'}
      - {series: 'fulcrum_node_info{job="fulcrum",instance="bad",site="a"}', values: '1+0x60'}
      - {series: 'fulcrum_node_info{job="fulcrum",instance="good",site="a"}', values: '1+0x60'}
      - {series: 'fulcrum_nodes{job="fulcrum",instance="bad",state="open"}', values: '1+0x60'}
      - {series: 'fulcrum_nodes{job="fulcrum",instance="good",state="open"}', values: '2+0x60'}
      - {series: 'fulcrum_jobs_stored_oldest_seconds{job="fulcrum",instance="bad"}', values: '2600000+0x60'}
      - {series: 'fulcrum_jobs_stored_oldest_seconds{job="fulcrum",instance="good"}', values: '2500000+0x60'}
      - {series: 'fulcrum_gossip_age_seconds{job="fulcrum",instance="bad"}', values: '40+0x60'}
      - {series: 'fulcrum_gossip_age_seconds{job="fulcrum",instance="good"}', values: '2+0x60'}
      - {series: 'fulcrum_moves_total{job="fulcrum",instance="bad",result="rolled_back"}', values: '0+1x60'}
      - {series: 'fulcrum_moves_total{job="fulcrum",instance="good",result="rolled_back"}', values: '9+0x60'}
      - {series: 'fulcrum_move_frozen_seconds_bucket{job="fulcrum",instance="bad",le="10.0"}', values: '0+0x60'}
      - {series: 'fulcrum_move_frozen_seconds_bucket{job="fulcrum",instance="good",le="10.0"}', values: '0+1x60'}
      - {series: 'fulcrum_move_frozen_seconds_bucket{job="fulcrum",instance="bad",le="30.0"}', values: '0+1x60'}
      - {series: 'fulcrum_move_frozen_seconds_bucket{job="fulcrum",instance="good",le="30.0"}', values: '0+1x60'}
      - {series: 'fulcrum_move_frozen_seconds_bucket{job="fulcrum",instance="bad",le="+Inf"}', values: '0+1x60'}
      - {series: 'fulcrum_move_frozen_seconds_bucket{job="fulcrum",instance="good",le="+Inf"}', values: '0+1x60'}
      - {series: 'fulcrum_stall_ratio{job="fulcrum",instance="bad",resource="memory"}', values: '0.5+0x60'}
      - {series: 'fulcrum_stall_ratio{job="fulcrum",instance="good",resource="memory"}', values: '0.1+0x60'}
      - {series: 'fulcrum_certificate_expiry_timestamp_seconds{job="fulcrum",instance="bad"}', values: '86400+0x60'}
      - {series: 'fulcrum_certificate_expiry_timestamp_seconds{job="fulcrum",instance="good"}', values: '518400+0x60'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertstate="firing"})
        eval_time: 50m
        exp_samples: [{labels: '{instance="bad"}', value: 14}]
  - name: a loss that the node has found at its start fires for 15 minutes
    interval: 1m
    input_series:
      - {series: 'fulcrum_jobs_lost_total{job="fulcrum",instance="rebooted"}', values: '_x20 2+0x40'}
      - {series: 'fulcrum_start_time_seconds{job="fulcrum",instance="rebooted"}', values: '_x20 1170+0x40'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="FulcrumJobLost"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 50m
        exp_samples: []
  - name: a node that is off for maintenance raises no alarm, also after hours
    interval: 1m
    input_series:
      - {series: 'up{job="fulcrum",instance="n2:7803"}', values: '1+0x10 0+0x200'}
      - {series: 'up{job="fulcrum",instance="n3:7803"}', values: '1+0x10 0+0x200'}
      - {series: 'fulcrum_node_info{job="fulcrum",instance="n2:7803",node="n2",site="a"}', values: '1+0x10 stale'}
      - {series: 'fulcrum_node_info{job="fulcrum",instance="n3:7803",node="n3",site="a"}', values: '1+0x10 stale'}
      - {series: 'fulcrum_node_off{job="fulcrum",instance="n1:7803",node="n2",site="a"}', values: '_x11 1+0x200'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS)
        eval_time: 13m
        exp_samples: [{labels: '{instance="n3:7803"}', value: 1}]
      - expr: count by (instance) (ALERTS)
        eval_time: 200m
        exp_samples: [{labels: '{instance="n3:7803"}', value: 1}]
