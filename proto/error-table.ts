// All errors that people may see, with their gRPC status and exit code. The text and the remedy of an error are the
// messages `errors.<code>.text` and `errors.<code>.remedy` in `locales/`.

/** Exit codes of the program, taken from BSD's sysexits where possible. */
export const exitCodes = {
  ok: 0,
  failure: 1,
  /** The command line was wrong. */
  usage: 64,
  /** What was asked for does not exist. */
  notFound: 66,
  /** The daemon, a registry or a peer does not answer. */
  unavailable: 69,
  /** A bug of ours. */
  internal: 70,
  /** The system refused (an address in use, a wrong runtime): restarting at once will not help. */
  system: 71,
  /** Reading or writing files failed. */
  io: 74,
  /** Trying again later may help (another daemon holds the data directory). */
  temporary: 75,
  /** Permissions are missing. */
  permission: 77,
  /** The configuration is wrong: a supervisor must not restart the daemon. */
  config: 78,
} as const;

export type ExitCodeName = keyof typeof exitCodes;

/** Names as in `status` of @grpc/grpc-js: `status[entry.grpc]` is the number. */
export type GrpcStatusName =
  | 'CANCELLED'
  | 'INVALID_ARGUMENT'
  | 'DEADLINE_EXCEEDED'
  | 'NOT_FOUND'
  | 'ALREADY_EXISTS'
  | 'PERMISSION_DENIED'
  | 'RESOURCE_EXHAUSTED'
  | 'FAILED_PRECONDITION'
  | 'ABORTED'
  | 'UNIMPLEMENTED'
  | 'INTERNAL'
  | 'UNAVAILABLE'
  | 'UNAUTHENTICATED';

interface ErrorEntry {
  readonly grpc: GrpcStatusName;
  readonly exit: ExitCodeName;
}

/** Never change a code, because scripts and the page rely on them. */
export const errorTable = {
  // Configuration: one code an error; `config.invalid` stands for the whole list.
  'config.invalid': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'config.unknown-key': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'config.wrong-value': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'config.registry-address': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'config.missing-value': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'config.member-name': { grpc: 'FAILED_PRECONDITION', exit: 'config' },
  'config.local-only': { grpc: 'PERMISSION_DENIED', exit: 'permission' },
  'config.secret-again': { grpc: 'FAILED_PRECONDITION', exit: 'config' },
  'config.incomplete': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'config.other-program': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'config.old-key': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'config.sealed': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'config.file-unreadable': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'config.file-syntax': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'config.too-many-aliases': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'config.too-many-merges': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'config.too-complex': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'config.yaml-slip': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'config.colon': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'config.unquoted-star': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'config.duplicate-key': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'config.no-rules': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'file.encoding': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'config.changed-meanwhile': { grpc: 'ABORTED', exit: 'temporary' },
  'config.no-undo': { grpc: 'FAILED_PRECONDITION', exit: 'config' },
  'config.too-many-mistakes': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'config.unusable-file': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'config.damaged': { grpc: 'INVALID_ARGUMENT', exit: 'config' },

  'data-dir.held': { grpc: 'ALREADY_EXISTS', exit: 'temporary' },
  'data-dir.unusable': { grpc: 'FAILED_PRECONDITION', exit: 'io' },
  'data-dir.level-unknown': { grpc: 'FAILED_PRECONDITION', exit: 'io' },
  'store.newer-version': { grpc: 'FAILED_PRECONDITION', exit: 'config' },
  'store.unreadable': { grpc: 'FAILED_PRECONDITION', exit: 'io' },
  'store.unwritable': { grpc: 'UNAVAILABLE', exit: 'io' },
  'store.not-durable': { grpc: 'UNAVAILABLE', exit: 'io' },
  'store.not-shared': { grpc: 'UNAVAILABLE', exit: 'io' },
  'store.restart-unsaved': { grpc: 'FAILED_PRECONDITION', exit: 'io' },
  'store.left-unsaved': { grpc: 'FAILED_PRECONDITION', exit: 'io' },

  // Cluster mode: the etcd of the replicas, and who may be one.
  'etcd.missing': { grpc: 'FAILED_PRECONDITION', exit: 'config' },
  'etcd.unsupported': { grpc: 'FAILED_PRECONDITION', exit: 'config' },
  'etcd.apart': { grpc: 'FAILED_PRECONDITION', exit: 'config' },
  'etcd.data-apart': { grpc: 'FAILED_PRECONDITION', exit: 'config' },
  'cluster.fourth-replica': { grpc: 'FAILED_PRECONDITION', exit: 'config' },
  'cluster.other-cluster': { grpc: 'FAILED_PRECONDITION', exit: 'config' },
  'cluster.other-registry': { grpc: 'FAILED_PRECONDITION', exit: 'config' },
  'cluster.single-mode': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'cluster.no-leader': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'cluster.nobody-else': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'cluster.cannot-lead': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'cluster.no-answer': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'cluster.not-safe': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'cluster.upgrade-stopped': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'cluster.still-alive': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'cluster.foreign-etcd': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'cluster.etcd-away': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'cluster.undecided': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'cluster.etcd-refused': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  // Moving the mapping between SQLite and etcd.
  'cluster.no-etcd': { grpc: 'FAILED_PRECONDITION', exit: 'config' },
  'cluster.no-state': { grpc: 'NOT_FOUND', exit: 'notFound' },
  'cluster.leads': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'cluster.two-writers': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'cluster.upgrade-needs-shell': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'cluster.rules-unshared': { grpc: 'UNAVAILABLE', exit: 'unavailable' },

  'runtime.too-old': { grpc: 'FAILED_PRECONDITION', exit: 'system' },
  'runtime.no-sqlite': { grpc: 'FAILED_PRECONDITION', exit: 'system' },
  'listen.in-use': { grpc: 'FAILED_PRECONDITION', exit: 'system' },
  'listen.not-ours': { grpc: 'FAILED_PRECONDITION', exit: 'system' },
  'listen.permission': { grpc: 'PERMISSION_DENIED', exit: 'permission' },
  'tls.file-unreadable': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'tls.bad-material': { grpc: 'INVALID_ARGUMENT', exit: 'config' },

  // Joining the pool (gossip/pool.ts JoinFailure).
  'join.unreachable': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'join.timeout': { grpc: 'DEADLINE_EXCEEDED', exit: 'unavailable' },
  'join.rpc-port': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'join.http-port': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'join.key': { grpc: 'UNAUTHENTICATED', exit: 'config' },
  'join.refused-merge': { grpc: 'FAILED_PRECONDITION', exit: 'config' },
  'join.bad-answer': { grpc: 'UNAVAILABLE', exit: 'unavailable' },

  // Invitations, and who belongs to a closed pool (daemon/mesh/trust).
  'invite.no-code': { grpc: 'INVALID_ARGUMENT', exit: 'usage' },
  'invite.cut-code': { grpc: 'INVALID_ARGUMENT', exit: 'usage' },
  'invite.misread-code': { grpc: 'INVALID_ARGUMENT', exit: 'usage' },
  'invite.unknown': { grpc: 'PERMISSION_DENIED', exit: 'permission' },
  'invite.used': { grpc: 'PERMISSION_DENIED', exit: 'permission' },
  'invite.ended': { grpc: 'PERMISSION_DENIED', exit: 'permission' },
  'invite.too-many-tries': { grpc: 'RESOURCE_EXHAUSTED', exit: 'temporary' },
  'invite.other-site': { grpc: 'UNAUTHENTICATED', exit: 'permission' },
  'invite.unreachable': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'invite.clock': { grpc: 'FAILED_PRECONDITION', exit: 'config' },
  'invite.name-taken': { grpc: 'ALREADY_EXISTS', exit: 'config' },
  'invite.own-name': { grpc: 'ALREADY_EXISTS', exit: 'config' },
  'invite.no-address': { grpc: 'FAILED_PRECONDITION', exit: 'config' },
  'invite.not-stored': { grpc: 'UNAVAILABLE', exit: 'io' },
  'invite.unconfirmed': { grpc: 'UNAVAILABLE', exit: 'temporary' },
  'invite.clocks-apart': { grpc: 'FAILED_PRECONDITION', exit: 'config' },
  'invite.for-replica': { grpc: 'FAILED_PRECONDITION', exit: 'config' },
  'pool.damaged': { grpc: 'FAILED_PRECONDITION', exit: 'io' },
  'pool.expelled': { grpc: 'FAILED_PRECONDITION', exit: 'permission' },
  'pool.own-certificates': { grpc: 'FAILED_PRECONDITION', exit: 'config' },
  'pool.others-are-open': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'pool.in-another': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'pool.not-closed': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'pool.cannot-rename': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'pool.expel-itself': { grpc: 'FAILED_PRECONDITION', exit: 'usage' },

  // The registry: its conditions (registry/driver.ts UnknownReason) and its plugin.
  'registry.plugin-unknown': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'registry.plugin-broken': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'registry.starting': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'registry.unreachable': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'registry.refused-rights': { grpc: 'PERMISSION_DENIED', exit: 'permission' },
  'registry.server-error': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'registry.bad-answer': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'registry.waiting-for-owners': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'registry.suspicious-loss': { grpc: 'FAILED_PRECONDITION', exit: 'unavailable' },
  'registry.differing-nodes': { grpc: 'FAILED_PRECONDITION', exit: 'unavailable' },
  'registry.driver-fault': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'registry.still-waiting': { grpc: 'FAILED_PRECONDITION', exit: 'temporary' },
  'registry.replaced': { grpc: 'FAILED_PRECONDITION', exit: 'config' },

  // The control API and the commands on it.
  'control.not-running': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'control.page-away': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'control.several': { grpc: 'FAILED_PRECONDITION', exit: 'usage' },
  'control.refused': { grpc: 'PERMISSION_DENIED', exit: 'permission' },
  'control.no-answer': { grpc: 'DEADLINE_EXCEEDED', exit: 'unavailable' },
  'control.unsupported': { grpc: 'UNIMPLEMENTED', exit: 'unavailable' },
  'control.version': { grpc: 'FAILED_PRECONDITION', exit: 'unavailable' },
  'control.not-listening': { grpc: 'UNAVAILABLE', exit: 'system' },
  'control.workstation': { grpc: 'FAILED_PRECONDITION', exit: 'usage' },
  'control.no-pool': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'access.role': { grpc: 'PERMISSION_DENIED', exit: 'permission' },
  'access.no-token': { grpc: 'UNAUTHENTICATED', exit: 'permission' },
  'access.token': { grpc: 'UNAUTHENTICATED', exit: 'permission' },
  'manage.refused': { grpc: 'PERMISSION_DENIED', exit: 'permission' },
  'manage.role': { grpc: 'PERMISSION_DENIED', exit: 'permission' },
  'manage.local-only': { grpc: 'PERMISSION_DENIED', exit: 'permission' },
  'manage.away': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'manage.interrupted': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'manage.timeout': { grpc: 'DEADLINE_EXCEEDED', exit: 'unavailable' },
  'manage.too-old': { grpc: 'UNIMPLEMENTED', exit: 'unavailable' },
  'manage.bad-answer': { grpc: 'INTERNAL', exit: 'failure' },
  'manage.unknown-site': { grpc: 'NOT_FOUND', exit: 'notFound' },
  'manage.unknown-node': { grpc: 'NOT_FOUND', exit: 'notFound' },
  'manage.own-site': { grpc: 'INVALID_ARGUMENT', exit: 'usage' },
  'manage.other-key': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'manage.no-manager': { grpc: 'NOT_FOUND', exit: 'notFound' },
  'manage.no-pool': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'manage.no-daemon': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'manage.no-sites': { grpc: 'NOT_FOUND', exit: 'notFound' },
  'manage.one-site': { grpc: 'INVALID_ARGUMENT', exit: 'usage' },
  'manage.local-flag': { grpc: 'INVALID_ARGUMENT', exit: 'usage' },
  'manage.unconfirmed': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'manage.own-grant': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'token.exists': { grpc: 'ALREADY_EXISTS', exit: 'failure' },
  'token.unknown': { grpc: 'NOT_FOUND', exit: 'notFound' },
  'token.too-many': { grpc: 'RESOURCE_EXHAUSTED', exit: 'failure' },
  'request.wrong-argument': { grpc: 'INVALID_ARGUMENT', exit: 'usage' },
  'request.unknown-command': { grpc: 'INVALID_ARGUMENT', exit: 'usage' },
  'request.unknown-option': { grpc: 'INVALID_ARGUMENT', exit: 'usage' },
  'request.missing-argument': { grpc: 'INVALID_ARGUMENT', exit: 'usage' },
  'request.excess-argument': { grpc: 'INVALID_ARGUMENT', exit: 'usage' },
  'request.not-found': { grpc: 'NOT_FOUND', exit: 'notFound' },
  'request.export-not-pausable': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'request.not-quarantinable': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'request.calls-refused': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'request.calls-changed': { grpc: 'ABORTED', exit: 'temporary' },
  'request.site-connected': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'request.file-unreadable': { grpc: 'NOT_FOUND', exit: 'notFound' },
  'request.cancelled': { grpc: 'CANCELLED', exit: 'failure' },
  'request.too-large': { grpc: 'RESOURCE_EXHAUSTED', exit: 'usage' },
  'request.too-many': { grpc: 'RESOURCE_EXHAUSTED', exit: 'failure' },
  'request.wrong-sender': { grpc: 'PERMISSION_DENIED', exit: 'permission' },
  'request.too-slow': { grpc: 'RESOURCE_EXHAUSTED', exit: 'failure' },
  'request.too-long': { grpc: 'INVALID_ARGUMENT', exit: 'usage' },

  'notify.no-receiver': { grpc: 'FAILED_PRECONDITION', exit: 'config' },

  // The page that the daemon serves (daemon/api/web).
  'demo.refused': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'demo.not-running': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'demo.folder': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'demo.ended': { grpc: 'UNAVAILABLE', exit: 'failure' },
  'demo.own-running': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'ui.not-served': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'ui.not-built': { grpc: 'FAILED_PRECONDITION', exit: 'config' },
  'ui.no-session': { grpc: 'UNAUTHENTICATED', exit: 'permission' },
  // Sign-in over an OpenID Connect provider.
  'sign-in.away': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'sign-in.certificate': { grpc: 'UNAVAILABLE', exit: 'config' },
  'sign-in.bad-answer': { grpc: 'UNAVAILABLE', exit: 'config' },
  'sign-in.refused': { grpc: 'PERMISSION_DENIED', exit: 'permission' },
  'sign-in.stale': { grpc: 'UNAUTHENTICATED', exit: 'permission' },
  'sign-in.no-role': { grpc: 'PERMISSION_DENIED', exit: 'permission' },
  'sign-in.other-domain': { grpc: 'PERMISSION_DENIED', exit: 'permission' },
  'sign-in.unverified-email': { grpc: 'PERMISSION_DENIED', exit: 'permission' },
  'sign-in.too-many-groups': { grpc: 'PERMISSION_DENIED', exit: 'permission' },
  'sign-in.public-provider': { grpc: 'PERMISSION_DENIED', exit: 'permission' },
  'sign-in.mutable-claim': { grpc: 'UNAVAILABLE', exit: 'config' },
  'sign-in.multi-tenant': { grpc: 'UNAVAILABLE', exit: 'config' },
  'sign-in.other-issuer': { grpc: 'UNAVAILABLE', exit: 'config' },
  'sign-in.redirect-uri': { grpc: 'UNAVAILABLE', exit: 'config' },
  'ui.wrong-origin': { grpc: 'PERMISSION_DENIED', exit: 'permission' },
  'ui.no-such-page': { grpc: 'NOT_FOUND', exit: 'notFound' },

  // The desktop shell's own settings (main/settings).
  'settings.locked': { grpc: 'PERMISSION_DENIED', exit: 'permission' },
  'settings.unwritable': { grpc: 'UNAVAILABLE', exit: 'io' },
  'settings.unreadable': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'settings.policy-unreadable': { grpc: 'FAILED_PRECONDITION', exit: 'config' },
  'settings.policy-invalid': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'settings.policy-owner': { grpc: 'PERMISSION_DENIED', exit: 'permission' },

  'update.feed': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'update.check': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'update.download': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'update.damaged': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'update.install': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'update.not-installed': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },

  'service.not-installed': { grpc: 'NOT_FOUND', exit: 'notFound' },
  'service.failed': { grpc: 'UNAVAILABLE', exit: 'system' },
  'service.cancelled': { grpc: 'PERMISSION_DENIED', exit: 'permission' },
  'service.no-start': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'service.no-stop': { grpc: 'UNAVAILABLE', exit: 'unavailable' },

  'accept.holder-runs': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },

  'bundle.unwritable': { grpc: 'FAILED_PRECONDITION', exit: 'io' },

  'replicas.not-new': { grpc: 'FAILED_PRECONDITION', exit: 'config' },
  'replicas.complete': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'replicas.not-ready': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'replicas.hand-over-failed': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'replicas.switched': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'replicas.not-waiting': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },

  'go-syncer.running': { grpc: 'ALREADY_EXISTS', exit: 'temporary' },
  'go-syncer.unreadable': { grpc: 'FAILED_PRECONDITION', exit: 'io' },
  'go-syncer.no-data': { grpc: 'FAILED_PRECONDITION', exit: 'config' },
  'go-syncer.same-directory': { grpc: 'FAILED_PRECONDITION', exit: 'config' },

  'import.unknown-format': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'import.syntax': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'import.wrong-value': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'import.dump-damaged': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'import.no-tables': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'import.no-columns': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'import.which-database': { grpc: 'INVALID_ARGUMENT', exit: 'usage' },
  'import.several-releases': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'import.values-missing': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'import.one-list': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'import.too-large': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'import.too-many-values': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'import.wrong-url': { grpc: 'INVALID_ARGUMENT', exit: 'usage' },
  'import.no-answer': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'import.refused': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'import.not-nacos-sync': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'import.incomplete': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'import.invalid': { grpc: 'INVALID_ARGUMENT', exit: 'config' },
  'import.exists': { grpc: 'ALREADY_EXISTS', exit: 'failure' },
  'import.unwritable': { grpc: 'FAILED_PRECONDITION', exit: 'io' },

  'move.not-chosen': { grpc: 'INVALID_ARGUMENT', exit: 'usage' },
  'move.one-site': { grpc: 'INVALID_ARGUMENT', exit: 'usage' },
  'move.none': { grpc: 'NOT_FOUND', exit: 'notFound' },
  'move.export-paused': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'move.busy': { grpc: 'ABORTED', exit: 'temporary' },
  'move.running': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'move.finishing': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'move.elsewhere': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'move.no-target': { grpc: 'INVALID_ARGUMENT', exit: 'usage' },
  'move.no-site': { grpc: 'NOT_FOUND', exit: 'notFound' },
  'move.name-taken': { grpc: 'ALREADY_EXISTS', exit: 'failure' },
  'move.needs-one-syncer': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'move.replicas': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'move.no-pool': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'move.no-registry': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'move.other-address': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'move.no-address': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'move.needs-login': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'move.other-kind': { grpc: 'INVALID_ARGUMENT', exit: 'usage' },
  'move.registry-unusable': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'move.same-registry': { grpc: 'INVALID_ARGUMENT', exit: 'usage' },
  'move.has-site': { grpc: 'ALREADY_EXISTS', exit: 'failure' },
  'move.second-failed': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'move.first-failed': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'move.no-daemon': { grpc: 'UNAVAILABLE', exit: 'unavailable' },
  'move.other-daemon': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'move.other-site': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'move.stray-setting': { grpc: 'INVALID_ARGUMENT', exit: 'usage' },
  'move.not-ready': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'move.not-known': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'move.rules-differ': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'move.nothing-to-grant': { grpc: 'NOT_FOUND', exit: 'notFound' },
  'move.unreached': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'move.only-new': { grpc: 'FAILED_PRECONDITION', exit: 'failure' },
  'move.similar-name': { grpc: 'INVALID_ARGUMENT', exit: 'usage' },

  'internal.bug': { grpc: 'INTERNAL', exit: 'internal' },
} as const satisfies Record<string, ErrorEntry>;

export type ErrorCode = keyof typeof errorTable;
