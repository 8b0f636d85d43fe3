// Every condition of a syncer, and what it means. The command line, the window, the tray, webhooks and metrics all derive
// from this table. condition-facts.ts explains the columns. Never change a code, because scripts rely on it.

import { area } from './condition-facts.ts';

export type HealthCode = keyof typeof conditionTable;

/** None. A row cannot leave a column out. */
const _ = undefined;

// oxfmt-ignore
export const conditionTable = {
  // The registry of this site. The texts are those of the errors `registry.*`.
  ...area('registry', { step: 'registry' }, {
    //                              severity   effect    siteState incident    clause                actions
    'registry-unreachable':        ['error',   'stops',  _,        'registry', 'registry',           ['diagnose'], { headline: 'registry_down' }],
    'registry-refused-rights':     ['error',   'stops',  _,        'registry', 'registry',           ['diagnose'], { headline: 'registry_refuses' }],
    'registry-server-error':       ['error',   'stops',  _,        'registry', 'registry',           ['diagnose'], { headline: 'registry' }],
    'registry-bad-answer':         ['error',   'stops',  _,        'registry', 'registry',           ['diagnose'], { headline: 'registry' }],
    'registry-suspicious-loss':    ['error',   'doubts', _,        'registry', 'registry-waiting',   ['stop-waiting'], { headline: 'registry_incomplete' }],
    'registry-differing-nodes':    ['error',   'stops',  _,        'registry', 'registry-differing', ['diagnose'], { headline: 'registry_incomplete' }],
    'registry-driver-fault':       ['error',   'stops',  _,        'registry', 'registry',           ['diagnose'], { headline: 'registry' }],
    'registry-replaced':           ['error',   'stops',  _,        'registry', 'own',                ['diagnose', 'accept'], { headline: 'registry_replaced' }],
    'registry-waiting-for-owners': ['warning', 'doubts', _,        'registry', 'registry-waiting',   ['stop-waiting'], { headline: 'registry_incomplete' }],
    'registry-starting':           ['info',    'stops',  _,        'registry', 'registry',           [], { headline: 'registry' }],
  }),

  // Another site, as this syncer hears it. An error here is no fault of this site.
  ...area('peer', { notice: 'peers' }, {
    //                       severity   effect      siteState           incident   clause actions
    'peer-too-large':       ['error',   _,          'refused',          _,         'own', ['site']],
    'peer-name-refused':    ['error',   _,          'error',            _,         'own', ['diagnose'], { headline: 'name', step: 'pool' }],
    'peer-silent':          ['warning', _,          'silent',           'absence', 'own', ['diagnose', 'retire'], { badge: 'site', cause: 'outage', step: 'pool' }],
    'peer-connecting':      ['warning', _,          'unreachable',      _,         'own', ['diagnose', 'retire'], { badge: 'site', cause: 'outage', step: 'pool' }],
    'peer-unheard':         ['warning', _,          'unheard',          _,         'own', ['diagnose', 'sites', 'expel'], { badge: 'site', cause: 'outage', step: 'pool' }],
    'peer-stale':           ['warning', _,          'unknown',          _,         'own', ['diagnose'], { badge: 'site', cause: 'outage' }],
    'peer-stopped':         ['warning', _,          'stopped',          'absence', 'own', ['site', 'retire'], { badge: 'site', needsPerson: true }],
    'peer-overdue':         ['warning', _,          'silent',           'absence', 'own', ['diagnose', 'retire'], { badge: 'site', cause: 'outage' }],
    'peer-origin-unknown':  ['warning', _,          'registry-unknown', _,         'own', ['site']],
    'peer-foreign-version': ['warning', _,          'foreign',          _,         _,     ['diagnose']],
    'peer-too-old':         ['warning', _,          'foreign',          _,         _,     ['sites']],
    'peer-not-admitting':   ['warning', _,          'unreachable',      _,         'own', ['site'], { step: 'pool' }],
    'peer-key-changed':     ['warning', _,          'warning',          _,         'own', ['accept-key']],
    'peer-name-unproven':   ['warning', _,          'warning',          _,         'own', ['rules']],
    'peer-left':            ['info',    _,          'left',             'absence', _,     [_, 'retire'], { badge: 'site' }],
    'peer-expelled':        ['info',    _,          'expelled',         _,         _,     [_, 'retire'], { badge: 'site' }],
    'peer-away':            ['info',    _,          'away',             'away',    'own', [], { badge: 'site' }],
    'peer-paused':          ['info',    _,          'paused',           'paused',  'own', ['resume'], { badge: 'site', listing: 'pinned' }],
    'peer-quarantined':     ['info',    _,          _,                  _,         _,     ['site']],
    'peer-marked':          ['info',    _,          _,                  _,         _,     ['site']],
  }),

  // The exchange with other sites, and what they report of it.
  ...area('exchange', {}, {
    //                 severity   effect      siteState        incident clause actions
    'unknown-copies': ['warning', _,          'unreachable',   _,       'own', ['diagnose', 'retire']],
    'refused-there':  ['warning', _,          'refused-there', _,       'own', ['site']],
    'export-unread':  ['warning', _,          'one-way',       _,       'own', ['diagnose']],
    'clocks-apart':   ['warning', _,          'unreachable',   _,       'own', ['diagnose']],
    'clock-skew':     ['warning', _,          _,               _,       'own', ['diagnose'], { notice: 'peers' }],
    'held-there':     ['warning', _,          _,               _,       'own', ['review'], { badge: 'held', needsPerson: true }],
    'pool-failure':   ['warning', _,          _,               _,       _,     ['site']],
    'backlog-there':  ['warning', 'delays',   'catching-up',   _,       'own', ['site']],
    'paused-there':   ['info',    _,          'paused-there',  _,       'own', [], { badge: 'site' }],
    'link-between':   ['info',    _,          _,               _,       _,     ['site'], { badge: 'link-broken' }],
    'no-peers':       ['info',    _,          _,               _,       _,     [_, 'sites'], { listing: 'usual' }],
  }),

  // Sites that run the Go syncer.
  ...area('go', {}, {
    //                  severity   effect      siteState  incident clause actions
    'go-too-large':    ['error',   _,          'one-way', _,       'own', ['diagnose']],
    'go-ambiguous':    ['error',   _,          'one-way', _,       'own', ['diagnose']],
    'go-near-limit':   ['warning', _,          _,         _,       _,     ['diagnose']],
    'go-not-pulling':  ['warning', _,          'one-way', _,       'own', ['diagnose']],
    'go-same-name':    ['warning', _,          _,         _,       _,     ['diagnose']],
    'go-similar-name': ['warning', _,          _,         _,       _,     ['diagnose']],
    'go-syncer':       ['info',    _,          _,         _,       _,     []],
  }),

  // Services with nothing up.
  ...area('outage', { badge: 'nothing-up', cause: 'service-down' }, {
    //                     severity   effect      siteState incident clause actions
    'service-down':       ['warning', _,          _,        _,       'own', ['service', 'dismiss'], { needsPerson: true }],
    'more-services-down': ['warning', _,          _,        _,       _,     ['services', 'dismiss-all'], { needsPerson: true }],
  }),

  // Reading and writing a registry that answers.
  ...area('sync', {}, {
    //                      severity   effect      siteState  incident  clause actions
    'leases-late':         ['error',   _,          _,         _,        'own', ['diagnose'], { headline: 'leases' }],
    'held-removals':       ['warning', 'holds',    'held',    'held',   'own', ['review'], { badge: 'held', notice: 'held' }],
    'queue-backlog':       ['warning', 'delays',   _,         _,        'own', ['diagnose'], { endsByItself: true }],
    'services-unreadable': ['warning', _,          _,         _,        'own', ['diagnose']],
    'copies-contested':    ['warning', _,          _,         _,        'own', ['diagnose']],
    'writes-refused':      ['warning', _,          'differs', _,        'own', ['site']],
    'renewals-failing':    ['warning', _,          _,         _,        'own', ['diagnose']],
    'own-copies':          ['warning', _,          _,         _,        _,     ['diagnose']],
    'state-unconfirmed':   ['error',   'stops',    _,         'paused', 'own', ['accept'], { headline: 'unconfirmed' }],
    'upgrade-review':      ['warning', _,          _,         _,        _,     ['resume'], { needsPerson: true }],
    'paused-all':          ['info',    _,          'paused',  'paused', _,     ['resume'], { badge: 'site', listing: 'pinned' }],
    'withdrawn':           ['info',    'stops',    _,         'closed', _,     ['reopen'], { listing: 'pinned' }],
    'other-tool':          ['info',    _,          _,         _,        _,     [_, 'own-site', 'services']],
    'self-replication':    ['info',    _,          _,         _,        _,     []],
    'bad-server':          ['info',    _,          _,         _,        _,     ['diagnose']],
    'risky-setting':       ['info',    _,          _,         _,        _,     []],
  }),

  // Services that consumers cannot call as at their origin.
  ...area('copies', {}, {
    //                     severity   effect      siteState        incident clause actions
    'services-barred':    ['warning', _,          _,               _,       'own', ['add-rule', 'own-site']],
    'services-merged':    ['warning', _,          _,               _,       'own', ['add-rule', 'own-site']],
    'impaired-copies':    ['warning', _,          'differs',       _,       'own', ['site']],
    'impaired-there':     ['warning', _,          'differs-there', _,       'own', ['site']],
    'invisible-copies':   ['warning', _,          _,               _,       'own', ['add-rule', 'exclude'], { needsPerson: true }],
    'unexported-there':   ['warning', _,          'differs',       _,       'own', ['site']],
    'service-conflicts':  ['info',    _,          _,               _,       _,     [_, 'services']],
    'unreachable-copies': ['info',    _,          _,               _,       'own', ['site']],
    'private-copies':     ['info',    _,          _,               _,       _,     ['site']],
    'renamed-copies':     ['info',    _,          _,               _,       'own', ['site']],
    'inside-only-there':  ['info',    _,          _,               _,       _,     ['site'], { listing: 'usual' }],
  }),

  // Services of this site that no other site gets.
  ...area('export', {}, {
    //                       severity   effect      siteState        incident clause actions
    'unexported-services':  ['warning', _,          'differs-there', _,       'own', ['own-site']],
    'inside-only-services': ['info',    _,          _,               _,       _,     ['own-site', 'services'], { listing: 'usual' }],
  }),

  // Calls through the pool.
  ...area('calls', { notice: 'peers' }, {
    //                    severity   effect      siteState        incident clause   actions
    'calls-address-gone': ['error',  _,          _,               _,       'calls', [{ key: 'calls.advertise' }], { isOfMachine: true }],
    'calls-unavailable': ['warning', _,          _,               _,       'calls', ['sites']],
    'calls-unsupported': ['warning', _,          'differs',       _,       'calls', ['site']],
    'calls-waiting':     ['warning', _,          'differs',       _,       'calls', ['site']],
    'calls-down':        ['warning', _,          'differs',       _,       'calls', ['site']],
    'calls-failing':     ['warning', _,          'differs',       _,       'calls', ['site', 'services']],
    'calls-blocked':     ['warning', _,          'differs',       _,       'calls', ['site', 'services']],
    'calls-no-ports':    ['warning', _,          'differs',       _,       'calls', [{ key: 'calls.ports' }]],
    'calls-few-ports':   ['warning', 'spares',   _,               _,       'calls', [{ key: 'calls.ports' }]],
    'calls-unbound':     ['warning', _,          _,               _,       'calls', [{ key: 'calls.advertise' }], { isOfMachine: true }],
    'calls-loopback':    ['warning', _,          _,               _,       'calls', [{ key: 'calls.advertise' }]],
    'calls-unlisted':    ['warning', _,          'differs-there', _,       'calls', ['allow-calls']],
    'calls-requested':   ['info',    _,          _,               _,       _,       ['allow-calls'], { badge: 'requested' }],
  }),

  // Joining the pool. The texts are those of the errors `join.*`.
  ...area('join', { headline: 'join', notice: 'peers', step: 'pool', isOfMachine: true }, {
    //                     severity effect      siteState incident clause  actions
    'join-unreachable':   ['error', _,          _,        _,       'join', ['diagnose', 'sites']],
    'join-timeout':       ['error', _,          _,        _,       'join', ['diagnose', 'sites']],
    'join-rpc-port':      ['error', _,          _,        _,       'join', ['diagnose']],
    'join-http-port':     ['error', _,          _,        _,       'join', ['diagnose']],
    'join-key':           ['error', _,          _,        _,       'join', ['diagnose', 'sites']],
    'join-refused-merge': ['error', _,          _,        _,       'join', ['diagnose']],
    'join-bad-answer':    ['error', _,          _,        _,       'join', ['diagnose']],
  }),

  // Members and names in the pool.
  ...area('pool', { notice: 'peers', step: 'pool' }, {
    //                      severity   effect      siteState  incident clause actions
    'pool-expelled':       ['error',   _,          _,         _,       'own', ['sites'], { headline: 'expelled' }],
    'pool-waiting':        ['error',   _,          _,         _,       'own', ['sites'], { headline: 'invitation' }],
    'name-refused':        ['error',   _,          _,         _,       'own', ['diagnose', 'sites'], { headline: 'name' }],
    'name-taken':          ['error',   _,          _,         _,       'own', ['diagnose', 'accept'], { headline: 'name' }],
    'name-shared':         ['error',   _,          _,         _,       'own', ['diagnose'], { headline: 'name' }],
    'same-registry':       ['error',   _,          'error',   _,       'own', ['diagnose'], { notice: 'registry', step: 'registry' }],
    'pool-name-conflict':  ['error',   _,          _,         _,       'own', ['diagnose'], { headline: 'name' }],
    'pool-engine-crash':   ['error',   _,          _,         _,       'own', ['diagnose']],
    'peers-same-registry': ['warning', _,          'warning', _,       _,     ['diagnose'], { notice: 'registry', step: 'copy' }],
    'pool-key-mismatch':   ['warning', _,          _,         _,       _,     ['diagnose', { section: 'security' }]],
    'pool-refused-merge':  ['warning', _,          _,         _,       _,     ['diagnose']],
    'pool-flood':          ['warning', _,          _,         _,       _,     ['diagnose']],
    'member-waits':        ['warning', _,          _,         _,       'own', ['accept-key'], { needsPerson: true }],
    'member-cloned':       ['warning', 'spares',   _,         _,       _,     ['sites']],
    'takeover-waits':      ['warning', _,          _,         _,       _,     ['diagnose']],
    'no-recovery-file':    ['info',    _,          _,         _,       _,     [_, 'recovery']],
    'pool-local':          ['info',    _,          _,         _,       _,     [_, 'sites'], { listing: 'usual' }],
    'pool-garbage':        ['info',    _,          _,         _,       _,     []],
  }),

  // This member has no registry.
  ...area('workstation', { notice: 'peers', step: 'pool' }, {
    //                          severity   effect      siteState incident clause actions
    'workstation-cut-off':     ['warning', _,          _,        _,       'own', ['diagnose'], { headline: 'cut_off' }],
    'workstation-connecting':  ['info',    _,          _,        _,       'own', [], { listing: 'usual' }],
    'workstation-connected':   ['info',    _,          _,        _,       'own', [_, 'sites'], { listing: 'usual' }],
  }),

  // The syncers of this site.
  ...area('replicas', {}, {
    //                   severity   effect      siteState incident clause actions
    'no-leader':        ['error',   'stops',    _,        _,       'own', ['syncers'], { headline: 'no_leader' }],
    'etcd-away':        ['error',   'stops',    _,        _,       'own', ['syncers'], { headline: 'etcd', step: 'replica' }],
    'replica-failed':   ['warning', _,          _,        _,       'own', ['syncers'], { notice: 'peers' }],
    'etcd-member-down': ['warning', _,          _,        _,       'own', ['syncers'], { needsPerson: true }],
    'leader-unstable':  ['warning', _,          _,        _,       'own', ['syncers'], { headline: 'leader_unstable', needsPerson: true }],
    'waits-for-single': ['info',    'stops',    _,        _,       'own', ['syncers']],
    'follower-view':    ['info',    _,          _,        _,       'own', ['syncers'], { headline: 'leader_silent' }],
    'etcd-tls-waits':   ['info',    _,          _,        _,       _,     [_, 'sites', 'syncers']],
  }),

  // The data directory and the certificates.
  ...area('machine', { isOfMachine: true }, {
    //                     severity   effect      siteState incident clause actions
    'store-trouble':      ['error',   _,          _,        _,       'own', ['diagnose'], { headline: 'store' }],
    'certificate-ended':  ['error',   _,          _,        _,       'own', ['diagnose'], { headline: 'certificate' }],
    'certificate-early':  ['error',   _,          _,        _,       'own', ['diagnose'], { headline: 'certificate' }],
    'state-lost':         ['warning', _,          _,        _,       'own', ['diagnose']],
    'access-suspended':   ['warning', _,          _,        _,       'own', ['accept', { section: 'people' }]],
    'mapping-not-in-etcd': ['warning', 'spares',  _,        _,       _,     [{ key: 'cluster.etcd' }]],
    'certificate-ending': ['warning', _,          _,        _,       'own', ['diagnose']],
    'state-restored':     ['info',    _,          _,        _,       _,     [_, { section: 'people' }, 'sites']],
  }),

  // A move to another registry.
  ...area('move', {}, {
    //                          severity   effect      siteState  incident clause actions
    'second-daemon-down':      ['error',   _,          _,         _,       'own', ['move']],
    'successor-not-granted':   ['warning', _,          'warning', _,       'own', ['rules']],
    'successor-without-rules': ['warning', _,          'warning', _,       'own', ['rules']],
    'second-daemon-trouble':   ['warning', _,          _,         _,       'own', ['move']],
    'successor-cannot-call':   ['info',    _,          _,         _,       _,     ['rules']],
  }),

  // Webhooks.
  ...area('notify', {}, {
    //                 severity   effect    siteState incident clause actions
    'notify-failing': ['warning', 'spares', _,        _,       'own', [{ section: 'alerts' }]],
  }),

  // The configuration file.
  ...area('config', { listing: 'pinned' }, {
    //                       severity   effect    siteState incident clause actions
    'config-mistake':       ['warning', 'spares', _,        _,       _,     ['settings']],
    'config-waits':         ['warning', 'spares', _,        _,       _,     ['settings']],
    'config-undone':        ['warning', 'spares', _,        _,       _,     ['settings', 'dismiss-trial']],
    'config-sites-missing': ['warning', 'spares', _,        _,       _,     ['settings', 'dismiss-trial']],
    'config-restart':       ['info',    _,        _,        _,       _,     []],
  }),

  // An upgrade from afar.
  ...area('machine', { isOfMachine: true }, {
    //                 severity   effect    siteState incident clause actions
    'upgrade-undone': ['warning', 'spares', _,        _,       _,     ['dismiss-trial']],
    'upgrade-trial':  ['info',    _,        _,        _,       _,     []],
  }),

  // The rules that the replicas of this site share.
  ...area('rules', {}, {
    //                       severity   effect      siteState incident clause actions
    'config-too-new':       ['error',   _,          _,        _,       'own', ['settings']],
    'config-doubted':       ['warning', 'spares',   _,        _,       _,     ['settings', 'rules', 'confirm-rules'], { listing: 'pinned' }],
    'config-unshared':      ['warning', 'spares',   _,        _,       _,     ['settings', 'syncers'], { listing: 'pinned' }],
    'config-withheld':      ['warning', 'spares',   _,        _,       _,     ['settings', 'rules', 'confirm-rules'], { listing: 'pinned' }],
    'config-differs':       ['info',    _,          _,        _,       _,     [_, 'rules']],
    'config-differs-there': ['info',    _,          _,        _,       _,     []],
  }),
};
