# promtool test rules docs/monitoring/alerts.test.yaml
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - name: all is well
    interval: 1m
    input_series:
      - { series: 'up{job="syncer", instance="a"}', values: '1x60' }
      - { series: 'syncer_registry_answering{instance="a"}', values: '1x60' }
      - { series: 'syncer_peer_held{instance="a", peer="beijing"}', values: '0x60' }
      - {
          series: 'syncer_peer_lag_seconds{instance="a", peer="b", quantile="0.99"}',
          values: '0.2x60',
        }
      - { series: 'syncer_paused{instance="a"}', values: '0x60' }
      - {
          series: 'syncer_condition{instance="a", code="no-peers", severity="info", subject=""}',
          values: '1x60',
        }
    alert_rule_test:
      - { eval_time: 1h, alertname: SyncerDown }
      - { eval_time: 1h, alertname: SyncerRegistryUnknown }
      - { eval_time: 1h, alertname: SyncerError }
      - { eval_time: 1h, alertname: SyncerHeldRemovals }
      - { eval_time: 1h, alertname: SyncerSiteAway }
      - { eval_time: 1h, alertname: SyncerSlow }
      - { eval_time: 1h, alertname: SyncerPaused }
      - { eval_time: 1h, alertname: SyncerCertificateEnds }

  - name: each problem is reported once it lasts
    interval: 1m
    input_series:
      - { series: 'up{job="syncer", instance="a"}', values: '0x600' }
      - { series: 'syncer_registry_answering{instance="b"}', values: '0x600' }
      - { series: 'syncer_peer_held{instance="b", peer="beijing"}', values: '7x600' }
      - {
          series: 'syncer_peer_lag_seconds{instance="b", peer="beijing", quantile="0.99"}',
          values: '30x600',
        }
      - {
          series: 'syncer_peer_objective_budget_left_ratio{instance="b", peer="beijing"}',
          values: '0.2x600',
        }
      - { series: 'syncer_paused{instance="b"}', values: '1x600' }
      - {
          series: 'syncer_condition{instance="b", code="store-trouble", severity="error", subject=""}',
          values: '1x600',
        }
      - {
          series: 'syncer_condition{instance="b", code="peer-silent", severity="warning", subject="wuhan"}',
          values: '1x600',
        }
      - {
          series: 'syncer_condition{instance="b", code="certificate-ending", severity="warning", subject="tls.cert"}',
          values: '1x600',
        }
      - {
          series: 'syncer_condition{instance="b", code="notify-failing", severity="warning", subject="chat"}',
          values: '1x600',
        }
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: [{ labels: '{}', value: 2 }]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 9h
        exp_samples:
          - { labels: '{alertname="SyncerDown"}', value: 1 }
          - { labels: '{alertname="SyncerRegistryUnknown"}', value: 1 }
          - { labels: '{alertname="SyncerError"}', value: 1 }
          - { labels: '{alertname="SyncerHeldRemovals"}', value: 1 }
          - { labels: '{alertname="SyncerSiteAway"}', value: 1 }
          - { labels: '{alertname="SyncerSlow"}', value: 1 }
          - { labels: '{alertname="SyncerObjective"}', value: 1 }
          - { labels: '{alertname="SyncerPaused"}', value: 1 }
          - { labels: '{alertname="SyncerWebhookFailing"}', value: 1 }
          - { labels: '{alertname="SyncerCertificateEnds"}', value: 1 }
    alert_rule_test:
      - eval_time: 10m
        alertname: SyncerHeldRemovals
        exp_alerts:
          - exp_labels: { severity: warning, instance: b, peer: beijing }
            exp_annotations:
              summary: 7 removals of beijing wait for a person
              description: '`syncer held` lists them; approve them, or keep the copies.'
