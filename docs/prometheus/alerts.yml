# Alerting rules for Corrosion. Name this file in rule_files of Prometheus.
# Each summary ends with a page of the manual, which is the folder docs of Corrosion.
# The limits fit the default settings, and a scrape interval of at most a minute.
groups:
  - name: corrosion-node
    rules:
      - alert: CorrosionProblem
        expr: corrosion_problems > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: >-
            Node {{ $labels.instance }} cannot work. Read the remedy in /actuator/health/corrosion, or run "corrosion status".
            See docs/operating/operations.md#check-a-node

      - alert: CorrosionThreadStalled
        expr: corrosion_stalled > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: >-
            A central thread of {{ $labels.instance }} hangs, usually on the disk. Read its stack trace in the log.
            See docs/operating/operations.md#check-a-node

      - alert: CorrosionCertificateExpires
        expr: corrosion_certificate_left_seconds < 14 * 24 * 3600
        labels: { severity: warning }
        annotations:
          summary: >-
            The certificate of {{ $labels.instance }} has less than 14 days left. Renew it.
            See docs/operating/security.md#renew-certificates

      - alert: CorrosionQueueFull
        expr: corrosion_queue_usage > 0.8
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: >-
            The queue "{{ $labels.queue }}" of {{ $labels.instance }} is almost full. Reduce the load, or give the node a faster disk or more processors.
            See docs/reference/metrics.md#gauges

      - alert: CorrosionSubscriptionBehind
        expr: max_over_time(corrosion_subscription_backlog_age_seconds[2m]) > 5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: >-
            A live query on {{ $labels.instance }} is more than 5 s behind the database. Find it in /actuator/corrosion/queries.
            See docs/reference/subscriptions.md#find-a-costly-query

      - alert: CorrosionWriteAheadLogLarge
        expr: corrosion_db_wal_size_bytes > 64 * 1024 * 1024
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: >-
            A read on {{ $labels.instance }} does not end, so the write-ahead log grows. Look for long JDBC transactions, and for other programs that have the file open.
            See docs/operating/operations.md#files

  - name: corrosion-cluster
    rules:
      # A member stays down for 24 hours even if a new node has replaced it. So this also requires that fewer members are alive than
      # during most of the last day. If your cluster has a fixed size, compare with that instead.
      - alert: CorrosionMembersDown
        expr: >-
          corrosion_members{state="alive"} < quantile_over_time(0.5, corrosion_members{state="alive"}[1d])
          and ignoring (state) corrosion_members{state="down"} > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: >-
            Node {{ $labels.instance }} sees members that are down, and fewer alive than usual. Find them with "corrosion members", and read their logs.
            See docs/operating/operations.md#the-diagnosis

      - alert: CorrosionNoMemberAlive
        expr: corrosion_members{state="alive"} == 0 and ignoring (state) corrosion_members{state="down"} > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: >-
            Node {{ $labels.instance }} sees no member that is alive, and some that are down. Check its network, and whether the others run.
            See docs/operating/operations.md#firewalls

      - alert: CorrosionLinksRefused
        expr: rate(corrosion_links_refused_total[5m]) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: >-
            Links of {{ $labels.instance }} are refused, because secrets, certificates or cluster IDs differ. Read the reason in the log.
            See docs/operating/security.md

      - alert: CorrosionMessagesTurnedAway
        expr: rate(corrosion_messages_turned_away_total[5m]) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: >-
            Node {{ $labels.instance }} is overloaded, or a member sends too much. Look for the member's name in the log.
            See docs/reference/security.md#limits-for-peers

  - name: corrosion-replication
    rules:
      - alert: CorrosionVersionsMissing
        expr: corrosion_versions_missing > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: >-
            Node {{ $labels.instance }} misses versions that no connected member has, or that it refuses. Read /actuator/corrosion/warnings.
            See docs/operating/operations.md#check-a-node

      - alert: CorrosionRowsHidden
        expr: corrosion_rows_hidden > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: >-
            Rows do not fit a table of {{ $labels.instance }}, so new instances do not become ready. Read the remedy in /actuator/health/corrosion.
            See docs/operating/operations.md#a-node-that-hides-rows

      - alert: CorrosionReplicationSlow
        expr: histogram_quantile(0.99, rate(corrosion_replication_lag_seconds_bucket{path="pushed"}[5m])) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: >-
            Changes take more than a second to reach {{ $labels.instance }}. Look at the meters corrosion.apply, corrosion.queue.usage and corrosion.clock.skew; if they are low, the network is slow.
            See docs/reference/metrics.md#timers

      - alert: CorrosionRowsDiverged
        expr: increase(corrosion_verify_rows_diverged_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: >-
            Node {{ $labels.instance }} has found rows that differ from those of a member. Read the table and the keys in the log.
            See docs/operating/damage.md#rows-that-differ-between-nodes

      # The limit is 10 times corrosion.cluster.sync-interval. Until a first comparison completes, the age is NaN, which differs from itself.
      - alert: CorrosionSyncFails
        expr: >-
          (corrosion_sync_age_seconds > 50 or corrosion_sync_age_seconds != corrosion_sync_age_seconds)
          and ignoring (state) corrosion_members{state="alive"} > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: >-
            Node {{ $labels.instance }} completes no comparison with the members that are alive. Read /actuator/corrosion/sync, and log at DEBUG.
            See docs/operating/operations.md#a-node-that-is-not-synced

  # Every instance counts all changes of a listener, so these rules take the maximum.
  - name: corrosion-listeners
    rules:
      - alert: CorrosionListenerFailed
        expr: max by (job, listener) (corrosion_listener_failed) > 0
        labels: { severity: warning }
        annotations:
          summary: >-
            Listener {{ $labels.listener }} of {{ $labels.job }} has given up changes. List them with "corrosion listeners failed", and retry or forget them.
            See docs/guides/shared-listeners.md#failures

      - alert: CorrosionListenerBehind
        expr: max by (job, listener) (corrosion_listener_waiting) > max by (job, listener) (corrosion_listener_waiting offset 10m)
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: >-
            More and more changes wait for listener {{ $labels.listener }} of {{ $labels.job }}. Read the log, and look at the meter corrosion.listener.call.
            See docs/guides/shared-listeners.md#failures

  # The label instance names the caller. If your targets have a label service of their own, as with the Prometheus Operator, write
  # exported_service in these summaries.
  - name: corrosion-load-balancer
    rules:
      # An instance that keeps failing alternates between ejected and probing. One that only waits for a call to probe it is no failure.
      - alert: CorrosionInstanceEjected
        expr: >-
          sum without (state) (corrosion_loadbalancer_instances{state=~"ejected|probing"}) > 0
          and ignoring (state) max_over_time(corrosion_loadbalancer_instances{state="ejected"}[3m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: >-
            Calls of {{ $labels.instance }} to an instance of {{ $labels.service }} keep failing, so it stays ejected. Find it in the caller's /actuator/loadbalancer, and restart or drain it.
            See docs/guides/load-balancing.md#why-does-an-instance-get-no-calls

      - alert: CorrosionRetriesOverBudget
        expr: rate(corrosion_loadbalancer_retries_total{outcome="over-budget"}[3m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: >-
            So many calls of {{ $labels.instance }} to {{ $labels.service }} fail that the retry budget refuses retries. Look at the instances of that service, and at the network to them.
            See docs/guides/load-balancing.md#retries
