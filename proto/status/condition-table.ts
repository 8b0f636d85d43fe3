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
    //                              severity   view   effect    siteState incident    clause                actions
    'registry-unreachable':        ['error',   'all', 'stops',  _,        'registry', 'registry',           ['diagnose'], { headline: 'registry_down' }],
    'registry-refused-rights':     ['error',   'all', 'stops',  _,        'registry', 'registry',           ['diagnose'], { headline: 'registry_refuses' }],
    'registry-server-error':       ['error',   'all', 'stops',  _,        'registry', 'registry',           ['diagnose'], { headline: 'registry' }],
    'registry-bad-answer':         ['error',   'all', 'stops',  _,        'registry', 'registry',           ['diagnose'], { headline: 'registry' }],
    'registry-suspicious-loss':    ['error',   'all', 'doubts', _,        'registry', 'registry-waiting',   ['stop-waiting'], { headline: 'registry_incomplete' }],
    'registry-differing-nodes':    ['error',   'all', 'stops',  _,        'registry', 'registry-differing', ['diagnose'], { headline: 'registry_incomplete' }],
    'registry-driver-fault':       ['error',   'all', 'stops',  _,        'registry', 'registry',           ['diagnose'], { headline: 'registry' }],
    'registry-replaced':           ['error',   'all', 'stops',  _,        'registry', 'own',                ['diagnose', 'accept'], { headline: 'registry_replaced' }],
    'registry-waiting-for-owners': ['warning', 'all', 'doubts', _,        'registry', 'registry-waiting',   ['stop-waiting'], { headline: 'registry_incomplete' }],
    'registry-starting':           ['info',    'all', 'stops',  _,        'registry', 'registry',           [], { headline: 'registry' }],
  }),

  // Another site, as this syncer hears it. An error here is no fault of this site.
  ...area('peer', { notice: 'peers' }, {
    //                       severity   view      effect      siteState           incident   clause actions
    'peer-too-large':       ['error',   'all',    'degrades', 'refused',          _,         'own', ['site']],
    'peer-name-refused':    ['error',   'all',    'degrades', 'error',            _,         'own', ['diagnose'], { headline: 'name', step: 'pool' }],
    'peer-silent':          ['warning', 'all',    'degrades', 'silent',           'absence', 'own', ['diagnose', 'retire'], { badge: 'site', cause: 'outage', step: 'pool' }],
    'peer-connecting':      ['warning', 'all',    'degrades', 'unreachable',      _,         'own', ['diagnose', 'retire'], { badge: 'site', cause: 'outage', step: 'pool' }],
    'peer-unheard':         ['warning', 'all',    'degrades', 'unheard',          _,         'own', ['diagnose', 'sites', 'expel'], { badge: 'site', cause: 'outage', step: 'pool' }],
    'peer-stale':           ['warning', 'all',    'degrades', 'unknown',          _,         'own', ['diagnose'], { badge: 'site', cause: 'outage' }],
    'peer-stopped':         ['warning', 'strict', 'degrades', 'stopped',          'absence', 'own', ['site', 'retire'], { badge: 'site' }],
    'peer-overdue':         ['warning', 'all',    'degrades', 'silent',           'absence', 'own', ['diagnose', 'retire'], { badge: 'site', cause: 'outage' }],
    'peer-origin-unknown':  ['warning', 'all',    'degrades', 'registry-unknown', _,         'own', ['site']],
    'peer-foreign-version': ['warning', 'all',    'degrades', 'foreign',          _,         _,     ['diagnose']],
    'peer-key-changed':     ['warning', 'all',    'degrades', 'warning',          _,         'own', ['accept-key']],
    'peer-name-unproven':   ['warning', 'all',    'degrades', 'warning',          _,         'own', ['rules']],
    'peer-left':            ['info',    'all',    _,          'left',             'absence', _,     [_, 'retire'], { badge: 'site' }],
    'peer-expelled':        ['info',    'all',    _,          'expelled',         _,         _,     [_, 'retire'], { badge: 'site' }],
    'peer-away':            ['info',    'all',    _,          'away',             'away',    'own', [], { badge: 'site' }],
    'peer-paused':          ['info',    'all',    _,          'paused',           'paused',  'own', ['resume'], { badge: 'site', listing: 'pinned' }],
    'peer-quarantined':     ['info',    'all',    _,          _,                  _,         _,     ['site']],
    'peer-marked':          ['info',    'all',    _,          _,                  _,         _,     ['site']],
  }),

  // The exchange with other sites, and what they report of it.
  ...area('exchange', {}, {
    //                 severity   view      effect      siteState        incident clause actions
    'unknown-copies': ['warning', 'all',    'degrades', 'unreachable',   _,       'own', ['diagnose', 'retire']],
    'refused-there':  ['warning', 'all',    'degrades', 'refused-there', _,       'own', ['site']],
    'export-unread':  ['warning', 'all',    'degrades', 'one-way',       _,       'own', ['diagnose']],
    'clocks-apart':   ['warning', 'all',    'degrades', 'unreachable',   _,       'own', ['diagnose']],
    'clock-skew':     ['warning', 'all',    'degrades', _,               _,       'own', ['diagnose'], { notice: 'peers' }],
    'held-there':     ['warning', 'strict', 'degrades', _,               _,       'own', ['review'], { badge: 'held' }],
    'backlog-there':  ['warning', 'all',    'delays',   'catching-up',   _,       'own', ['site']],
    'paused-there':   ['info',    'all',    _,          'paused-there',  _,       'own', [], { badge: 'site' }],
    'link-between':   ['info',    'all',    _,          _,               _,       _,     ['site'], { badge: 'link-broken' }],
    'no-peers':       ['info',    'all',    _,          _,               _,       _,     [_, 'sites'], { listing: 'usual' }],
  }),

  // Sites that run the Go syncer.
  ...area('go', {}, {
    //                  severity   view   effect      siteState  incident clause actions
    'go-too-large':    ['error',   'all', 'degrades', 'one-way', _,       'own', ['diagnose']],
    'go-ambiguous':    ['error',   'all', 'degrades', 'one-way', _,       'own', ['diagnose']],
    'go-near-limit':   ['warning', 'all', 'degrades', _,         _,       _,     ['diagnose']],
    'go-not-pulling':  ['warning', 'all', 'degrades', 'one-way', _,       'own', ['diagnose']],
    'go-same-name':    ['warning', 'all', 'degrades', _,         _,       _,     ['diagnose']],
    'go-similar-name': ['warning', 'all', 'degrades', _,         _,       _,     ['diagnose']],
    'go-syncer':       ['info',    'all', _,          _,         _,       _,     []],
  }),

  // Services with nothing up.
  ...area('outage', { badge: 'nothing-up', cause: 'service-down' }, {
    //                     severity   view      effect      siteState incident clause actions
    'service-down':       ['warning', 'strict', 'degrades', _,        _,       'own', ['service', 'dismiss']],
    'more-services-down': ['warning', 'strict', 'degrades', _,        _,       _,     ['services', 'dismiss-all']],
  }),

  // Reading and writing a registry that answers.
  ...area('sync', {}, {
    //                      severity   view   effect      siteState  incident  clause actions
    'leases-late':         ['error',   'all', 'degrades', _,         _,        'own', ['diagnose'], { headline: 'leases' }],
    'held-removals':       ['warning', 'all', 'holds',    'held',    'held',   'own', ['review'], { badge: 'held', notice: 'held' }],
    'queue-backlog':       ['warning', 'all', 'delays',   _,         _,        'own', ['diagnose'], { endsByItself: true }],
    'services-unreadable': ['warning', 'all', 'degrades', _,         _,        'own', ['diagnose']],
    'copies-contested':    ['warning', 'all', 'degrades', _,         _,        'own', ['diagnose']],
    'writes-refused':      ['warning', 'all', 'degrades', 'differs', _,        'own', ['site']],
    'renewals-failing':    ['warning', 'all', 'degrades', _,         _,        'own', ['diagnose']],
    'own-copies':          ['warning', 'all', 'degrades', _,         _,        _,     ['diagnose']],
    'paused-all':          ['info',    'all', _,          'paused',  'paused', _,     ['resume'], { badge: 'site', listing: 'pinned' }],
    'withdrawn':           ['info',    'all', 'stops',    _,         'closed', _,     ['reopen'], { listing: 'pinned' }],
    'other-tool':          ['info',    'all', _,          _,         _,        _,     [_, 'own-site', 'services']],
    'self-replication':    ['info',    'all', _,          _,         _,        _,     []],
    'bad-server':          ['info',    'all', _,          _,         _,        _,     ['diagnose']],
    'risky-setting':       ['info',    'all', _,          _,         _,        _,     []],
  }),

  // Services that consumers cannot call as at their origin.
  ...area('copies', {}, {
    //                     severity   view      effect      siteState        incident clause actions
    'services-merged':    ['warning', 'all',    'degrades', _,               _,       'own', ['add-rule', 'own-site']],
    'impaired-copies':    ['warning', 'all',    'degrades', 'differs',       _,       'own', ['site']],
    'impaired-there':     ['warning', 'all',    'degrades', 'differs-there', _,       'own', ['site']],
    'invisible-copies':   ['warning', 'strict', 'degrades', _,               _,       'own', ['add-rule', 'exclude']],
    'unexported-there':   ['warning', 'all',    'degrades', 'differs',       _,       'own', ['site']],
    'service-conflicts':  ['info',    'all',    _,          _,               _,       _,     [_, 'services']],
    'unreachable-copies': ['info',    'all',    _,          _,               _,       'own', ['site']],
    'private-copies':     ['info',    'all',    _,          _,               _,       _,     ['site']],
    'renamed-copies':     ['info',    'all',    _,          _,               _,       'own', ['site']],
    'inside-only-there':  ['info',    'all',    _,          _,               _,       _,     ['site'], { listing: 'usual' }],
  }),

  // Services of this site that no other site gets.
  ...area('export', {}, {
    //                       severity   view   effect      siteState        incident clause actions
    'unexported-services':  ['warning', 'all', 'degrades', 'differs-there', _,       'own', ['own-site']],
    'inside-only-services': ['info',    'all', _,          _,               _,       _,     ['own-site', 'services'], { listing: 'usual' }],
  }),

  // Calls through the pool.
  ...area('calls', { notice: 'peers' }, {
    //                    severity   view   effect      siteState        incident clause   actions
    'calls-address-gone': ['error',  'all', 'degrades', _,               _,       'calls', [{ key: 'calls.advertise' }], { isOfMachine: true }],
    'calls-unavailable': ['warning', 'all', 'degrades', _,               _,       'calls', ['sites']],
    'calls-unsupported': ['warning', 'all', 'degrades', 'differs',       _,       'calls', ['site']],
    'calls-waiting':     ['warning', 'all', 'degrades', 'differs',       _,       'calls', ['site']],
    'calls-down':        ['warning', 'all', 'degrades', 'differs',       _,       'calls', ['site']],
    'calls-failing':     ['warning', 'all', 'degrades', 'differs',       _,       'calls', ['site', 'services']],
    'calls-blocked':     ['warning', 'all', 'degrades', 'differs',       _,       'calls', ['site', 'services']],
    'calls-no-ports':    ['warning', 'all', 'degrades', 'differs',       _,       'calls', [{ key: 'calls.ports' }]],
    'calls-few-ports':   ['warning', 'all', _,          _,               _,       'calls', [{ key: 'calls.ports' }]],
    'calls-unbound':     ['warning', 'all', 'degrades', _,               _,       'calls', [{ key: 'calls.advertise' }], { isOfMachine: true }],
    'calls-loopback':    ['warning', 'all', 'degrades', _,               _,       'calls', [{ key: 'calls.advertise' }]],
    'calls-unlisted':    ['warning', 'all', 'degrades', 'differs-there', _,       'calls', ['allow-calls']],
    'calls-requested':   ['info',    'all', _,          _,               _,       _,       ['allow-calls'], { badge: 'requested' }],
  }),

  // Joining the pool. The texts are those of the errors `join.*`.
  ...area('join', { headline: 'join', notice: 'peers', step: 'pool', isOfMachine: true }, {
    //                     severity view   effect      siteState incident clause  actions
    'join-unreachable':   ['error', 'all', 'degrades', _,        _,       'join', ['diagnose', 'sites']],
    'join-timeout':       ['error', 'all', 'degrades', _,        _,       'join', ['diagnose', 'sites']],
    'join-rpc-port':      ['error', 'all', 'degrades', _,        _,       'join', ['diagnose']],
    'join-http-port':     ['error', 'all', 'degrades', _,        _,       'join', ['diagnose']],
    'join-key':           ['error', 'all', 'degrades', _,        _,       'join', ['diagnose', 'sites']],
    'join-refused-merge': ['error', 'all', 'degrades', _,        _,       'join', ['diagnose']],
    'join-bad-answer':    ['error', 'all', 'degrades', _,        _,       'join', ['diagnose']],
  }),

  // Members and names in the pool.
  ...area('pool', { notice: 'peers', step: 'pool' }, {
    //                      severity   view   effect      siteState  incident clause actions
    'pool-expelled':       ['error',   'all', 'degrades', _,         _,       'own', ['sites'], { headline: 'expelled' }],
    'pool-waiting':        ['error',   'all', 'degrades', _,         _,       'own', ['sites'], { headline: 'invitation' }],
    'name-refused':        ['error',   'all', 'degrades', _,         _,       'own', ['diagnose', 'sites'], { headline: 'name' }],
    'name-taken':          ['error',   'all', 'degrades', _,         _,       'own', ['diagnose', 'accept'], { headline: 'name' }],
    'name-shared':         ['error',   'all', 'degrades', _,         _,       'own', ['diagnose'], { headline: 'name' }],
    'same-registry':       ['error',   'all', 'degrades', 'error',   _,       'own', ['diagnose'], { notice: 'registry', step: 'registry' }],
    'pool-name-conflict':  ['error',   'all', 'degrades', _,         _,       'own', ['diagnose'], { headline: 'name' }],
    'pool-engine-crash':   ['error',   'all', 'degrades', _,         _,       'own', ['diagnose']],
    'peers-same-registry': ['warning', 'all', 'degrades', 'warning', _,       _,     ['diagnose'], { notice: 'registry', step: 'copy' }],
    'pool-key-mismatch':   ['warning', 'all', 'degrades', _,         _,       _,     ['diagnose', { section: 'security' }]],
    'pool-refused-merge':  ['warning', 'all', 'degrades', _,         _,       _,     ['diagnose']],
    'pool-flood':          ['warning', 'all', 'degrades', _,         _,       _,     ['diagnose']],
    'pool-limits-ignored': ['warning', 'all', _,          _,         _,       _,     ['sites']],
    'member-cloned':       ['warning', 'all', _,          _,         _,       _,     ['sites']],
    'pool-local':          ['info',    'all', _,          _,         _,       _,     [_, 'sites'], { listing: 'usual' }],
    'pool-garbage':        ['info',    'all', _,          _,         _,       _,     []],
  }),

  // This member has no registry.
  ...area('workstation', { notice: 'peers', step: 'pool' }, {
    //                          severity   view   effect      siteState incident clause actions
    'workstation-cut-off':     ['warning', 'all', 'degrades', _,        _,       'own', ['diagnose'], { headline: 'cut_off' }],
    'workstation-connecting':  ['info',    'all', _,          _,        _,       'own', [], { listing: 'usual' }],
    'workstation-connected':   ['info',    'all', _,          _,        _,       'own', [_, 'sites'], { listing: 'usual' }],
    'workstation-older-sites': ['info',    'all', _,          _,        _,       _,     []],
  }),

  // The syncers of this site.
  ...area('replicas', {}, {
    //                   severity   view      effect      siteState incident clause actions
    'no-leader':        ['error',   'all',    'stops',    _,        _,       'own', ['syncers'], { headline: 'no_leader' }],
    'etcd-away':        ['error',   'all',    'stops',    _,        _,       'own', ['syncers'], { headline: 'etcd', step: 'replica' }],
    'replica-failed':   ['warning', 'all',    'degrades', _,        _,       'own', ['syncers'], { notice: 'peers' }],
    'etcd-member-down': ['warning', 'strict', 'degrades', _,        _,       'own', ['syncers']],
    'leader-unstable':  ['warning', 'strict', 'degrades', _,        _,       'own', ['syncers'], { headline: 'leader_unstable' }],
    'waits-for-single': ['info',    'all',    'stops',    _,        _,       'own', ['syncers']],
    'follower-view':    ['info',    'all',    _,          _,        _,       'own', ['syncers'], { headline: 'leader_silent' }],
    'etcd-tls-waits':   ['info',    'all',    _,          _,        _,       _,     [_, 'sites', 'syncers']],
  }),

  // The data directory and the certificates.
  ...area('machine', { isOfMachine: true }, {
    //                     severity   view   effect      siteState incident clause actions
    'store-trouble':      ['error',   'all', 'degrades', _,        _,       'own', ['diagnose'], { headline: 'store' }],
    'certificate-ended':  ['error',   'all', 'degrades', _,        _,       'own', ['diagnose'], { headline: 'certificate' }],
    'certificate-early':  ['error',   'all', 'degrades', _,        _,       'own', ['diagnose'], { headline: 'certificate' }],
    'state-lost':         ['warning', 'all', 'degrades', _,        _,       'own', ['diagnose']],
    'mapping-not-in-etcd': ['warning', 'all', _,         _,        _,       _,     [{ key: 'cluster.etcd' }]],
    'certificate-ending': ['warning', 'all', 'degrades', _,        _,       'own', ['diagnose']],
    'state-restored':     ['info',    'all', _,          _,        _,       _,     [_, { section: 'people' }, 'sites']],
  }),

  // A move to another registry.
  ...area('move', {}, {
    //                          severity   view   effect      siteState  incident clause actions
    'second-daemon-down':      ['error',   'all', 'degrades', _,         _,       'own', ['move']],
    'successor-not-granted':   ['warning', 'all', 'degrades', 'warning', _,       'own', ['rules']],
    'successor-without-rules': ['warning', 'all', 'degrades', 'warning', _,       'own', ['rules']],
    'second-daemon-trouble':   ['warning', 'all', 'degrades', _,         _,       'own', ['move']],
    'successor-cannot-call':   ['info',    'all', _,          _,         _,       _,     ['rules']],
  }),

  // Webhooks.
  ...area('notify', {}, {
    //                 severity   view   effect siteState incident clause actions
    'notify-failing': ['warning', 'all', _,     _,        _,       'own', [{ section: 'alerts' }]],
  }),

  // The configuration file.
  ...area('config', { listing: 'pinned' }, {
    //                       severity   view   effect siteState incident clause actions
    'config-mistake':       ['warning', 'all', _,     _,        _,       _,     ['settings']],
    'config-waits':         ['warning', 'all', _,     _,        _,       _,     ['settings']],
    'config-undone':        ['warning', 'all', _,     _,        _,       _,     ['settings', 'dismiss-trial']],
    'config-sites-missing': ['warning', 'all', _,     _,        _,       _,     ['settings', 'dismiss-trial']],
    'config-restart':       ['info',    'all', _,     _,        _,       _,     []],
  }),

  // An upgrade from afar.
  ...area('machine', { isOfMachine: true }, {
    //                 severity   view   effect siteState incident clause actions
    'upgrade-undone': ['warning', 'all', _,     _,        _,       _,     ['dismiss-trial']],
    'upgrade-trial':  ['info',    'all', _,     _,        _,       _,     []],
  }),

  // The rules that the replicas of this site share.
  ...area('rules', {}, {
    //                       severity   view   effect      siteState incident clause actions
    'config-too-new':       ['error',   'all', 'degrades', _,        _,       'own', ['settings']],
    'config-doubted':       ['warning', 'all', _,          _,        _,       _,     ['settings', 'rules', 'confirm-rules'], { listing: 'pinned' }],
    'config-unshared':      ['warning', 'all', _,          _,        _,       _,     ['settings', 'syncers'], { listing: 'pinned' }],
    'config-withheld':      ['warning', 'all', _,          _,        _,       _,     ['settings', 'rules', 'confirm-rules'], { listing: 'pinned' }],
    'config-old-replica':   ['warning', 'all', _,          _,        _,       _,     ['settings']],
    'config-differs':       ['info',    'all', _,          _,        _,       _,     [_, 'rules']],
    'config-differs-there': ['info',    'all', _,          _,        _,       _,     []],
  }),
};
