# Alert rules for syncers that Prometheus scrapes as the job `syncer`.
groups:
  - name: syncer
    rules:
      - alert: SyncerDown
        expr: up{job="syncer"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: The syncer at {{ $labels.instance }} does not answer
          description: Other sites keep its copies for now. Look at its log, and start it again.

      - alert: SyncerRegistryUnknown
        expr: syncer_registry_answering == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: The registry beside {{ $labels.instance }} gives no complete answer
          description: Nothing is synchronised until it does. `syncer status` says why.

      - alert: SyncerError
        expr: syncer_condition{severity="error", code!~"registry-.*"} == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'Syncer {{ $labels.instance }}: {{ $labels.code }} {{ $labels.subject }}'
          description: '`syncer status` says what it is and what to do.'

      - alert: SyncerHeldRemovals
        expr: sum by (instance, peer) (syncer_peer_held) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} removals of {{ $labels.peer }} wait for a person'
          description: '`syncer held` lists them; approve them, or keep the copies.'

      - alert: SyncerSiteAway
        expr: syncer_condition{code=~"peer-silent|peer-connecting|peer-unheard|peer-stale"} == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has no contact with {{ $labels.subject }}'
          description: Check that its syncer runs, and the network between the sites.

      - alert: SyncerSlow
        expr: syncer_peer_lag_seconds{quantile="0.99"} > 10
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Changes of {{ $labels.peer }} take {{ $value | humanizeDuration }} to arrive
          description: Look at the registry's load, and at `syncer status` for writes that wait.

      - alert: SyncerObjective
        expr: syncer_peer_objective_budget_left_ratio < 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'Changes of {{ $labels.peer }}: {{ $value | humanizePercentage }} of the objective’s budget are left'
          description: '`syncer status` says what was wanted; `syncer activity --incidents` what happened.'

      - alert: SyncerPaused
        expr: syncer_paused == 1 or syncer_condition{code="peer-paused"} == 1
        for: 8h
        labels: { severity: warning }
        annotations:
          summary: Synchronisation has been paused at {{ $labels.instance }} for 8 hours
          description: '`syncer resume` ends the pause.'

      - alert: SyncerWebhookFailing
        expr: syncer_condition{code="notify-failing"} == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'Notifications of {{ $labels.instance }} do not reach {{ $labels.subject }}'
          description: '`syncer status` says why, and `syncer notify` sends a test message.'

      - alert: SyncerCertificateEnds
        expr: syncer_condition{code="certificate-ending"} == 1
        labels: { severity: warning }
        annotations:
          summary: The certificate of {{ $labels.subject }} at {{ $labels.instance }} ends soon
          description: Write the renewed one to the same file.
