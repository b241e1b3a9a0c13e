# Tests of alerts.yml, for "promtool test rules". A series has one value a minute.
# Each test lists all alerts that have fired within its hour. Instance "bad" has the fault, and the others come close to it.
rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - name: a healthy node raises no alert
    interval: 1m
    input_series:
      - { series: 'corrosion_problems{instance="a"}', values: 0x60 }
      - { series: 'corrosion_stalled{instance="a"}', values: 0x60 }
      - { series: 'corrosion_certificate_left_seconds{instance="a"}', values: 31536000-60x60 }
      - { series: 'corrosion_db_wal_size_bytes{instance="a"}', values: 33554432x60 }
      - { series: 'corrosion_links_refused_total{instance="a"}', values: 0x60 }
      - { series: 'corrosion_messages_turned_away_total{instance="a"}', values: 0x60 }
      - { series: 'corrosion_versions_missing{instance="a"}', values: 0x60 }
      - { series: 'corrosion_subscription_backlog_age_seconds{instance="a"}', values: 0.01x60 }
      - { series: 'corrosion_rows_hidden{instance="a"}', values: 0x60 }
      - { series: 'corrosion_verify_rows_diverged_total{instance="a"}', values: 0x60 }
      - { series: 'corrosion_sync_age_seconds{instance="a"}', values: 3x60 }
      - { series: 'corrosion_queue_usage{instance="a", queue="apply"}', values: 0.1x60 }
      - { series: 'corrosion_members{instance="a", state="alive"}', values: 2x60 }
      - { series: 'corrosion_members{instance="a", state="down"}', values: 0x60 }
      - { series: 'corrosion_replication_lag_seconds_bucket{instance="a", path="pushed", le="1.0"}', values: 0+1000x60 }
      - { series: 'corrosion_replication_lag_seconds_bucket{instance="a", path="pushed", le="5.0"}', values: 0+1000x60 }
      - { series: 'corrosion_replication_lag_seconds_bucket{instance="a", path="pushed", le="+Inf"}', values: 0+1000x60 }
      - { series: 'corrosion_listener_failed{instance="a", job="shop", listener="mailer"}', values: 0x60 }
      - { series: 'corrosion_listener_waiting{instance="a", job="shop", listener="mailer"}', values: 3x60 }
      - { series: 'corrosion_loadbalancer_instances{instance="a", service="orders", state="active"}', values: 5x60 }
      - { series: 'corrosion_loadbalancer_instances{instance="a", service="orders", state="ejected"}', values: 0x60 }
      - { series: 'corrosion_loadbalancer_instances{instance="a", service="orders", state="probing"}', values: 0x60 }
      - { series: 'corrosion_loadbalancer_retries_total{instance="a", service="orders", outcome="sent"}', values: 0+2x60 }
      - { series: 'corrosion_loadbalancer_retries_total{instance="a", service="orders", outcome="over-budget"}', values: 0x60 }
    promql_expr_test:
      - expr: &fired group without (alertstate, severity, state, path, outcome) (count_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 1h
        exp_samples: []

  - name: problems
    interval: 1m
    input_series:
      - { series: 'corrosion_problems{instance="bad"}', values: 0x9 1x2 0x47 }
      - { series: 'corrosion_problems{instance="brief"}', values: 0x9 1 0x49 }
      - { series: 'corrosion_problems{instance="closed"}', values: NaN NaN NaN }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="CorrosionProblem", instance="bad"}', value: 1 }

  - name: stalled thread
    interval: 1m
    input_series:
      - { series: 'corrosion_stalled{instance="bad"}', values: 0x9 1x2 0x47 }
      - { series: 'corrosion_stalled{instance="brief"}', values: 0x9 1 0x49 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="CorrosionThreadStalled", instance="bad"}', value: 1 }

  - name: certificate
    interval: 1m
    input_series:
      - { series: 'corrosion_certificate_left_seconds{instance="bad"}', values: 1123200x60 }
      - { series: 'corrosion_certificate_left_seconds{instance="15-days"}', values: 1296000x60 }
      - { series: 'corrosion_certificate_left_seconds{instance="none"}', values: NaN NaN NaN }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="CorrosionCertificateExpires", instance="bad"}', value: 1 }

  - name: full queue
    interval: 1m
    input_series:
      - { series: 'corrosion_queue_usage{instance="bad", queue="apply"}', values: 0x9 0.9x2 0x47 }
      - { series: 'corrosion_queue_usage{instance="brief", queue="apply"}', values: 0x9 1 0x49 }
      - { series: 'corrosion_queue_usage{instance="busy", queue="apply"}', values: 0.7x60 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="CorrosionQueueFull", instance="bad", queue="apply"}', value: 1 }

  - name: live query that falls behind
    interval: 1m
    input_series:
      - { series: 'corrosion_subscription_backlog_age_seconds{instance="bad"}', values: 0x9 9 2 8 1 9 3 7 9 0x42 }
      - { series: 'corrosion_subscription_backlog_age_seconds{instance="import"}', values: 0x9 40 0x49 }
      - { series: 'corrosion_subscription_backlog_age_seconds{instance="busy"}', values: 4x60 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="CorrosionSubscriptionBehind", instance="bad"}', value: 1 }

  - name: write-ahead log
    interval: 1m
    input_series:
      - { series: 'corrosion_db_wal_size_bytes{instance="bad"}', values: 70000000x60 }
      - { series: 'corrosion_db_wal_size_bytes{instance="brief"}', values: 0x9 70000000x5 0x44 }
      - { series: 'corrosion_db_wal_size_bytes{instance="busy"}', values: 60000000x60 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="CorrosionWriteAheadLogLarge", instance="bad"}', value: 1 }

  - name: members that are down
    interval: 1m
    input_series:
      - { series: 'corrosion_members{instance="bad", state="alive"}', values: 3x39 2x20 }
      - { series: 'corrosion_members{instance="bad", state="down"}', values: 0x39 1x20 }
      - { series: 'corrosion_members{instance="replaced", state="alive"}', values: 3x39 2x2 3x17 }
      - { series: 'corrosion_members{instance="replaced", state="down"}', values: 0x39 1x20 }
      - { series: 'corrosion_members{instance="scaled-in", state="alive"}', values: 3x39 2x20 }
      - { series: 'corrosion_members{instance="scaled-in", state="down"}', values: 0x60 }
      - { series: 'corrosion_members{instance="after-rollout", state="alive"}', values: 3x19 4x9 3x30 }
      - { series: 'corrosion_members{instance="after-rollout", state="down"}', values: 1x60 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="CorrosionMembersDown", instance="bad"}', value: 1 }

  - name: no member alive, in one database of a node
    interval: 1m
    input_series:
      - { series: 'corrosion_members{instance="bad", database="billing", state="alive"}', values: 0x60 }
      - { series: 'corrosion_members{instance="bad", database="billing", state="down"}', values: 2x60 }
      - { series: 'corrosion_members{instance="bad", database="global", state="alive"}', values: 2x60 }
      - { series: 'corrosion_members{instance="bad", database="global", state="down"}', values: 0x60 }
      - { series: 'corrosion_members{instance="standalone", state="alive"}', values: 0x60 }
      - { series: 'corrosion_members{instance="standalone", state="down"}', values: 0x60 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="CorrosionNoMemberAlive", instance="bad", database="billing"}', value: 1 }

  - name: refused links
    interval: 1m
    input_series:
      - { series: 'corrosion_links_refused_total{instance="bad"}', values: 0+1x60 }
      - { series: 'corrosion_links_refused_total{instance="once"}', values: 0x9 1x50 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="CorrosionLinksRefused", instance="bad"}', value: 1 }

  - name: messages turned away
    interval: 1m
    input_series:
      - { series: 'corrosion_messages_turned_away_total{instance="bad"}', values: 0+50x60 }
      - { series: 'corrosion_messages_turned_away_total{instance="once"}', values: 0x9 500x50 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="CorrosionMessagesTurnedAway", instance="bad"}', value: 1 }

  - name: missing versions
    interval: 1m
    input_series:
      - { series: 'corrosion_versions_missing{instance="bad"}', values: 0x9 1x50 }
      - { series: 'corrosion_versions_missing{instance="catching-up"}', values: 9000-1000x8 0x51 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="CorrosionVersionsMissing", instance="bad"}', value: 1 }

  - name: hidden rows
    interval: 1m
    input_series:
      - { series: 'corrosion_rows_hidden{instance="bad"}', values: 0x9 1x50 }
      - { series: 'corrosion_rows_hidden{instance="brief"}', values: 0x9 1 0x49 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="CorrosionRowsHidden", instance="bad"}', value: 1 }

  - name: replication lag
    interval: 1m
    input_series:
      - { series: 'corrosion_replication_lag_seconds_bucket{instance="bad", path="pushed", le="1.0"}', values: 0+980x60 }
      - { series: 'corrosion_replication_lag_seconds_bucket{instance="bad", path="pushed", le="5.0"}', values: 0+1000x60 }
      - { series: 'corrosion_replication_lag_seconds_bucket{instance="bad", path="pushed", le="+Inf"}', values: 0+1000x60 }
      - { series: 'corrosion_replication_lag_seconds_bucket{instance="few-late", path="pushed", le="1.0"}', values: 0+995x60 }
      - { series: 'corrosion_replication_lag_seconds_bucket{instance="few-late", path="pushed", le="5.0"}', values: 0+1000x60 }
      - { series: 'corrosion_replication_lag_seconds_bucket{instance="few-late", path="pushed", le="+Inf"}', values: 0+1000x60 }
      - { series: 'corrosion_replication_lag_seconds_bucket{instance="catching-up", path="fetched", le="1.0"}', values: 0+0x60 }
      - { series: 'corrosion_replication_lag_seconds_bucket{instance="catching-up", path="fetched", le="5.0"}', values: 0+1000x60 }
      - { series: 'corrosion_replication_lag_seconds_bucket{instance="catching-up", path="fetched", le="+Inf"}', values: 0+1000x60 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="CorrosionReplicationSlow", instance="bad"}', value: 1 }

  - name: diverged rows
    interval: 1m
    input_series:
      - { series: 'corrosion_verify_rows_diverged_total{instance="bad"}', values: 0x29 1x30 }
      - { series: 'corrosion_verify_rows_diverged_total{instance="restarted"}', values: 4x29 0x30 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="CorrosionRowsDiverged", instance="bad"}', value: 1 }

  - name: comparisons
    interval: 1m
    input_series:
      - { series: 'corrosion_sync_age_seconds{instance="bad"}', values: 0+60x60 }
      - { series: 'corrosion_members{instance="bad", state="alive"}', values: 2x60 }
      - { series: 'corrosion_sync_age_seconds{instance="bad-from-start"}', values: NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN }
      - { series: 'corrosion_members{instance="bad-from-start", state="alive"}', values: 2x60 }
      - { series: 'corrosion_sync_age_seconds{instance="starting"}', values: NaN NaN 3x58 }
      - { series: 'corrosion_members{instance="starting", state="alive"}', values: 2x60 }
      - { series: 'corrosion_sync_age_seconds{instance="standalone"}', values: 0+60x60 }
      - { series: 'corrosion_members{instance="standalone", state="alive"}', values: 0x60 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="CorrosionSyncFails", instance="bad"}', value: 1 }
          - { labels: '{alertname="CorrosionSyncFails", instance="bad-from-start"}', value: 1 }

  - name: failed changes raise one alert for all instances
    interval: 1m
    input_series:
      - { series: 'corrosion_listener_failed{instance="a", job="shop", listener="mailer"}', values: 0x9 2x50 }
      - { series: 'corrosion_listener_failed{instance="b", job="shop", listener="mailer"}', values: 0x9 2x50 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="CorrosionListenerFailed", job="shop", listener="mailer"}', value: 1 }
    alert_rule_test:
      - alertname: CorrosionListenerFailed
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: shop, listener: mailer, severity: warning }
            exp_annotations:
              summary: >-
                Listener mailer of shop has given up changes. List them with "corrosion listeners failed", and retry or forget them.
                See docs/guides/shared-listeners.md#failures

  - name: waiting changes
    interval: 1m
    input_series:
      - { series: 'corrosion_listener_waiting{instance="a", job="shop", listener="bad"}', values: 0+1x60 }
      - { series: 'corrosion_listener_waiting{instance="a", job="shop", listener="burst"}', values: 0x19 4000-100x40 }
      - { series: 'corrosion_listener_waiting{instance="a", job="shop", listener="busy"}', values: 50x60 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="CorrosionListenerBehind", job="shop", listener="bad"}', value: 1 }

  - name: ejected instance
    interval: 1m
    input_series:
      - { series: 'corrosion_loadbalancer_instances{instance="bad", service="orders", state="ejected"}', values: 0x9 1 1 0 1 1 0 1 1 0x42 }
      - { series: 'corrosion_loadbalancer_instances{instance="bad", service="orders", state="probing"}', values: 0x9 0 0 1 0 0 1 0 0 0x42 }
      - { series: 'corrosion_loadbalancer_instances{instance="recovered", service="orders", state="ejected"}', values: 0x9 1x2 0x47 }
      - { series: 'corrosion_loadbalancer_instances{instance="recovered", service="orders", state="probing"}', values: 0x60 }
      - { series: 'corrosion_loadbalancer_instances{instance="idle", service="orders", state="ejected"}', values: 0x9 1 0x49 }
      - { series: 'corrosion_loadbalancer_instances{instance="idle", service="orders", state="probing"}', values: 0x10 1x49 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="CorrosionInstanceEjected", instance="bad", service="orders"}', value: 1 }

  - name: retry budget
    interval: 1m
    input_series:
      - { series: 'corrosion_loadbalancer_retries_total{instance="bad", service="orders", outcome="over-budget"}', values: 0+5x60 }
      - { series: 'corrosion_loadbalancer_retries_total{instance="once", service="orders", outcome="over-budget"}', values: 0x9 40x50 }
      - { series: 'corrosion_loadbalancer_retries_total{instance="within", service="orders", outcome="sent"}', values: 0+100x60 }
    promql_expr_test:
      - expr: *fired
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="CorrosionRetriesOverBudget", instance="bad", service="orders"}', value: 1 }
