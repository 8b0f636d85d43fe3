// Refuses the commands that would separate the two daemons of a move. Callers at the old registry would then lose each
// service that moves.

import type { ControlMethod, RequestOf } from '../../../proto/control/requests.ts';
import { SyncerError } from '../../../proto/errors.ts';
import type { ControlBackend } from '../../api/control/ports.ts';

export type MovingBackend = Pick<
  ControlBackend,
  'moves' | 'pool' | 'poolAdmin' | 'previewInvitation' | 'identity'
>;

/** Returns the command as people type it, if it would separate this daemon from the site `other`. */
type Check<Request> = (
  request: Request,
  other: string,
  backend: MovingBackend,
) => string | false | Promise<string | false>;

/** The other daemon knows this one by them, and inherits none. */
const fixedKeys: ReadonlySet<string> = new Set(['clusterName', 'mode', 'pool.closed']);

const checks: { readonly [Method in ControlMethod]?: Check<RequestOf<Method>> } = {
  async joinPool({ code, leavePool }, other, backend) {
    if (leavePool === true) return 'join --leave-pool';
    const { sites, expelledBy } = backend.poolAdmin.view();
    // A member only takes a new address from a code.
    if (sites.includes(other) && expelledBy === '') return false;
    // While their own pool is being closed, each of the two joins it with a code.
    const { site = '', replica } = await backend.previewInvitation(code);
    const isOfOurPool = [other, ...sites, ...sitesAlive(backend)].includes(site);
    return (replica === true || !isOfOurPool) && 'join';
  },
  takeOver: () => 'setup --recover',
  invite: (_, other, backend) => closesAlone(other, backend) && 'invite',
  secure({ finish }, other, backend) {
    if (finish && !backend.poolAdmin.view().sites.includes(other)) return 'secure --finish';
    return closesAlone(other, backend) && 'secure';
  },
  expel: ({ site }, other) => site === other && `expel ${site}`,
  closeSite: ({ cluster, action }, other) =>
    cluster === other && action === 'close' && `retire ${cluster}`,
  applyConfig({ changes }, _, { poolAdmin }) {
    const isClosed = poolAdmin.view().standing === 'closed';
    const fixed = changes.find(
      ({ key }) => fixedKeys.has(key) && !(isClosed && key === 'pool.closed'),
    );
    return fixed !== undefined && `config set ${fixed.key}`;
  },
};

/** Rejects with `move.separates` or `move.needs-one-syncer`. */
export async function checkDuringMove(
  backend: MovingBackend,
  method: ControlMethod,
  request: unknown,
): Promise<void> {
  const pair = backend.moves.pair();
  if (pair === undefined) return;
  const { from, to } = pair;
  // Only a single syncer can run the second daemon, and share its decisions with it.
  if (method === 'inviteReplicas' || method === 'switchToCluster')
    throw new SyncerError('move.needs-one-syncer', { to });
  const other = backend.identity.cluster === to ? from : to;
  const command = await checks[method]?.(request as never, other, backend);
  if (typeof command === 'string') throw new SyncerError('move.separates', { command, from, to });
}

/** An open pool is closed without the syncers that are away. */
function closesAlone(other: string, backend: MovingBackend): boolean {
  return backend.poolAdmin.view().standing === 'open' && !sitesAlive(backend).includes(other);
}

function sitesAlive({ pool, identity }: MovingBackend): readonly string[] {
  return (pool?.members() ?? []).flatMap(({ status, info }) =>
    status === 'alive' && info !== undefined && info.cluster !== identity.cluster
      ? info.cluster
      : [],
  );
}
