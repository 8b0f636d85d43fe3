import { expect, it } from 'vitest';
import type { Admission } from '../mesh/trust/statement.ts';
import { systemClock } from '../support/clock.ts';
import type { EtcdKv } from '../support/etcd/kv.ts';
import { answerReplicas, askReplicas } from './first-pool.ts';

/** `new+` has a join address. A member that is `down` has run before. */
type Standing = 'new' | 'new+' | 'open' | 'closed' | 'closed, down' | 'absent';

function newEtcd(): Pick<EtcdKv, 'read' | 'commit'> {
  const values = new Map<string, Uint8Array>();
  const revisions = { createdRevision: 1, changedRevision: 1, lease: '0' };
  return {
    read: async () => ({
      entries: [...values].map(([key, value]) => ({ key, value, ...revisions })),
      revision: 1,
    }),
    async commit(_guards, writes) {
      for (const one of writes) if (one.type === 'put') values.set(one.key, Buffer.from(one.value));
      return { succeeded: true, revision: 1 };
    },
  };
}

/** Returns what each new pod does. `admitted` are the pods whose keys the closed pool has. */
async function outcomes(pods: readonly Standing[], admitted: readonly number[]) {
  const etcd = newEtcd();
  const done: Record<number, string> = {};
  const roster = {
    rootIds: admitted.map((at) => `syncer-${at}`),
    expelled: new Map(),
    admissionOf: (node: string) => ({ site: 'a', node }) as Admission,
  };
  const steps = new Map<number, () => Promise<boolean>>();
  for (const [at, standing] of pods.entries()) {
    const node = `syncer-${at}`;
    const does = (what: string) => async () => (done[at] = what);
    if (standing.startsWith('new')) {
      const ways = { found: does('founds'), join: does('joins'), open: () => void does('opens')() };
      steps.set(at, askReplicas(etcd, { node, closes: standing === 'new', ...ways }, systemClock));
    } else if (standing !== 'absent') {
      const member = { site: 'a', node, invite: async () => 'CODE' };
      const step = answerReplicas(etcd, {
        ...member,
        roster: standing === 'open' ? undefined : roster,
      });
      await step();
      if (standing !== 'closed, down') steps.set(at, step);
    }
  }
  for (let round = 0; round < 10; round += 1)
    for (const [at, step] of steps) if (await step()) steps.delete(at);
  return done;
}

it.each<[string, Standing[], number[], Record<number, string>]>([
  ['one of three new pods founds', ['new', 'new', 'new'], [], { 0: 'founds' }],
  ['the third need not run', ['new', 'new', 'absent'], [], { 0: 'founds' }],
  ['pod 0 may bring a pool', ['absent', 'new', 'new'], [], {}],
  ['the others may run an earlier version', ['new', 'absent', 'absent'], [], {}],
  ['the founder lets the others in', ['closed', 'new', 'new'], [0], { 1: 'joins', 2: 'joins' }],
  ['a fourth is not let in', ['closed', 'closed', 'new', 'new'], [0, 1], { 2: 'joins' }],
  ['a lost volume is not replaced', ['new', 'closed', 'absent'], [0, 1], {}],
  ['nor two, while the third is down', ['new', 'new', 'closed, down'], [0, 1, 2], {}],
  ['an open site stays open', ['new', 'open', 'open'], [], { 0: 'opens' }],
  ['unless it is being secured', ['new', 'open', 'closed'], [0, 2], {}],
  ['a join address opens a new site', ['new+', 'absent', 'absent'], [], { 0: 'opens' }],
  ['but not a secured one', ['new+', 'closed', 'closed'], [0, 1, 2], {}],
])('%s', async (_, pods, admitted, expected) => {
  expect(await outcomes(pods, admitted)).toEqual(expected);
});
