// An operator changes settings other than rules, also wrongly. None of that may change what is synchronised.

import { tmpdir } from 'node:os';
import { testAuthority } from '../../support/certificates.ts';
import { policies } from '../history.ts';
import { hasReplicas, isHealthy, isMember } from '../model/model.ts';
import { correctSettings } from './lockouts.ts';
import {
  others,
  outage,
  outcomeOf,
  values,
  when,
  type Operations,
  type Outcome,
  type Place,
  type RealTarget,
} from './operation.ts';

const harmless = [
  'guard.count=0',
  'guard.share=1',
  'guard.count=',
  'log.file=true',
  'registry.pollMinMs=600',
  'gossip.rejoinAfterLeave=true',
];
const invalid = [
  'guard.count=-1',
  'guard.cuont=1',
  'rules.absence=soon',
  'rules.export=[{"action":"hide"}]',
  'registry.addresses=[]',
  'rpc.bind=0.0.0.0:70000',
  'tls.cert=missing.pem',
];

const keepsIdentity = ({ model, site, machine }: Place): boolean =>
  model.isClosed && isMember(site) && !machine.hasLostKey;

const set = ({ syncer }: RealTarget, assignments: string): Promise<Outcome> =>
  outcomeOf(syncer.run(`config set --yes ${assignments}`));

async function setAndRestart(target: RealTarget, assignments: string): Promise<void> {
  const { pool, site, real, syncer } = target;
  if (syncer === real.syncer) await correctSettings(real);
  // Replicas need their etcd for some keys.
  if ((await set(target, assignments)) !== 'done' && isHealthy(site) && !hasReplicas(site))
    pool.recorder.fail({ kind: 'refused:setting', sites: [site.id], detail: assignments });
  await syncer.restart();
}

function changed(place: Place): void {
  outage(place);
  place.site.undo = undefined;
}

export const settings: Operations = {
  'change-setting': {
    choices: () => values(harmless),
    run: (target) => setAndRestart(target, target.value),
    apply: changed,
  },
  // These keys decide who has access, so a manager may not change them.
  'change-access-setting': {
    isLocal: true,
    weight: 0.3,
    choices: ({ model, site }) =>
      values([
        'metrics.bind=127.0.0.1:9464',
        // In an open pool, a move refuses it.
        ...(model.isClosed || site.movingTo === undefined ? ['pool.closed=false'] : []),
      ]),
    run: (target) => setAndRestart(target, target.value),
    apply: changed,
  },
  // Only to one that removes sooner, so that the model need not know which of the two a backup has.
  'absence-policy': {
    weight: 0.3,
    choices: ({ site }) => values(policies.slice(policies.indexOf(site.absence) + 1)),
    // A space would end the word.
    run: (target) => set(target, `rules.absence="${target.value.replace(' ', '\\u0020')}"`),
    apply: ({ site, value }) => void Object.assign(site, { absence: value, undo: undefined }),
  },
  'set-certificate': {
    isLocal: true,
    weight: 0.5,
    choices: (place) => when(keepsIdentity(place), values(['tls', 'ui.tls'])),
    run(target) {
      const { value: group, real } = target;
      const { certFile, keyFile } = testAuthority(tmpdir()).issue(
        `${real.name}-${group}`,
        ['IP:127.0.0.1'],
        90,
      );
      return setAndRestart(target, `${group}.cert=${certFile} ${group}.key=${keyFile}`);
    },
    apply: changed,
  },
  'wrong-setting': {
    choices: () => values(invalid),
    mustBeRefused: () => true,
    run: (target) => set(target, target.value),
  },
  'set-name': {
    weight: 0.3,
    choices: (place) => when(keepsIdentity(place)),
    mustBeRefused: () => true,
    run: (target) => set(target, 'clusterName=misnamed'),
  },
  'damage-settings': {
    weight: 0.5,
    choices: ({ machine }) => when(!machine.faults.includes('full-disk')),
    mustBeRefused: () => true,
    async run({ real, syncer }) {
      real.shell('cp syncer.yaml sound.yaml && echo "rules: [" >>syncer.yaml');
      const outcome = await outcomeOf(syncer.run('config apply'));
      real.shell('cat sound.yaml >syncer.yaml');
      return outcome;
    },
  },
  'start-misnamed': {
    weight: 0.5,
    choices: (place) => when(keepsIdentity(place), [{}, ...others(place)]),
    async run({ site, other, real }) {
      await real.stop();
      await real.start('--cluster-name', other === site ? 'misnamed' : other.name);
    },
    apply(target) {
      target.machine.faults.push('wrong-name');
      outage(target);
    },
  },
};
