// Ways to break the guards of the product, and the violation by which the stories must show each.

export interface Mutation {
  /** From the root of the repository. */
  readonly file: string;
  /** It must occur exactly once. */
  readonly text: string;
  readonly replacement: string;
  /** `sites`: the stories of this folder. `replicas`: those of test/cluster/model. */
  readonly stories: 'sites' | 'replicas';
  readonly violation: RegExp;
}

const removedAlive = /removed \S+ of \S+ at [\d.]+ ms, and it is alive/;

export const mutations: Readonly<Record<string, Mutation>> = {
  'the wait for owners before a removal': {
    file: 'daemon/registry/informer/trust.ts',
    text: 'const verdict = verdictByTime(missing, circumstances);',
    replacement: "const verdict: RemovalVerdict = { kind: 'gone', proof: 'tombstone' };",
    stories: 'sites',
    violation: removedAlive,
  },
  'the confirmation read before a removal': {
    file: 'daemon/registry/informer/removals.ts',
    text: 'await confirmation.lookUp(items, isFinal)',
    replacement: '{ absent: items }',
    stories: 'sites',
    violation: removedAlive,
  },
  'the ownership check': {
    file: 'daemon/registry/writer/ownership.ts',
    text: 'if (stamp === undefined) return notOurs(',
    replacement: 'if (stamp === undefined) return void notOurs(',
    stories: 'sites',
    violation: /a syncer's put reached the native instance/,
  },
  'the fence against an older epoch': {
    file: 'daemon/registry/writer/ownership.ts',
    text: 'if (!isWrittenAfter(stamp, ours.epoch)) return undefined;',
    replacement: 'return undefined;',
    stories: 'sites',
    violation: /a put of epoch \d+ reached \S+ of the later epoch/,
  },
  'the fence between the read and the write': {
    file: 'daemon/registry/writer/instances.ts',
    text: 'signal.throwIfAborted();\n      return write(',
    replacement: 'return write(',
    stories: 'replicas',
    violation: /sent a write of \S+ in epoch \d+ after one of epoch/,
  },
};
