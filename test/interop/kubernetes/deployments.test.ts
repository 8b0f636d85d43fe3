// Applications are deployed with kubectl and Helm under the names of copies, beside the real controllers.

import { execFile } from 'node:child_process';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { skipNote } from '../../support/missing.ts';
import { poll } from '../../support/poll.ts';
import {
  releasedMissing,
  releasedProgram,
  withClosedPools,
} from '../../support/released-program.ts';
import { startLimitMs } from './api-server.ts';
import { patience, startImportingSite, type ImportingSite } from './importing-site.ts';
import { clusterMissing, programPath } from './programs.ts';

const skipped = skipNote(clusterMissing('kubectl', 'helm') ?? releasedMissing(withClosedPools));
const ourLabel = 'app.kubernetes.io/managed-by=servicecenter-syncer';
const far = '10.9.0.1';
const selector = { app: 'local' };

const specs = {
  same: { selector, ports: [{ name: 'http', port: 80, targetPort: 8080 }] },
  other: { selector, ports: [{ name: 'http', port: 8080 }] },
  unnamed: { selector, ports: [{ port: 8080 }] },
  balancer: { type: 'LoadBalancer', selector, ports: [{ name: 'web', port: 443 }] },
  manual: { ports: [{ name: 'http', port: 80 }] },
  alias: { type: 'ExternalName', externalName: 'db.example.com' },
};
const headless = { clusterIP: 'None', selector, ports: [{ name: 'db', port: 5432 }] };
const ways = { client: ['apply'], server: ['apply', '--server-side'] };
/** `old` was written by the released version, and `early` was applied over that before the upgrade. */
const cases = ['new', 'old'].flatMap((age) =>
  Object.entries(ways).flatMap(([way, words]) =>
    Object.entries(specs).map(([kind, spec]) => ({ name: `${age}-${way}-${kind}`, words, spec })),
  ),
);
const early = (['same', 'manual', 'alias'] as const).map((kind) => ({
  name: `early-${kind}`,
  spec: specs[kind],
}));

const serviceOf = (name: string, spec: object) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name },
  spec,
});
const listOf = (items: readonly object[]) => ({ apiVersion: 'v1', kind: 'List', items });

describe.skipIf(skipped !== '')(
  `an application with the name of a copy${skipped}`,
  () => {
    const undo: (() => unknown)[] = [];
    const withdrawals: (() => Promise<void>)[] = [];
    let site: ImportingSite;

    const provide = async (names: readonly string[], namespace = 'default'): Promise<void> => {
      for (const name of names) withdrawals.push(await site.provide(name, `${far}:9090`));
      for (const name of names)
        await poll(
          () => site.get('endpoints', name, namespace),
          patience.timeout,
          patience.interval,
        );
    };
    /** Returns what has our label, apart from the slices of copies. */
    const labelled = async (): Promise<readonly string[]> => {
      const notOfCopies = `${ourLabel},endpointslice.kubernetes.io/managed-by!=servicecenter-syncer`;
      const lists = ['services', 'endpoints', 'endpointslices'].map(async (kind) =>
        (await site.list(kind, 'default', notOfCopies)).map(
          ({ metadata }) => `${kind}/${metadata.name}`,
        ),
      );
      return (await Promise.all(lists)).flat();
    };
    const labelledAs = async (name: string) =>
      (await labelled()).filter((each) => each.includes(`/${name}`) && !each.endsWith('-default'));
    const helm = async (name: string, spec: object, ...more: string[]): Promise<void> => {
      const chart = join(site.folder, name);
      await mkdir(join(chart, 'templates'), { recursive: true });
      await writeFile(
        join(chart, 'Chart.yaml'),
        JSON.stringify({ apiVersion: 'v2', name, version: '1.0.0' }),
      );
      await writeFile(
        join(chart, 'templates/service.yaml'),
        JSON.stringify(serviceOf(name, spec), null, 1),
      );
      await site.helm(['install', name, chart, ...more]);
    };

    beforeAll(async () => {
      // The last release works with both versions that run here.
      site = await startImportingSite({ controllers: true }, undo, { program: releasedProgram() });
      await site.restartSyncer({ program: releasedProgram(withClosedPools) });
      await provide(
        [...cases, ...early].map(({ name }) => name).filter((name) => !name.startsWith('new')),
      );
      await site.stopSyncer();
      await site.kubectl(
        ['apply', '-f', '-'],
        listOf(early.map(({ name, spec }) => serviceOf(name, spec))),
      );
      // Without this option, an upgrade leaves the Services of the earlier version as they are until their next change.
      await site.restartSyncer({ env: { SYNCER_REGISTRY_DEFAULTS: 'isolate: true' } });
      // A site of 0.1.0 is paused after its upgrade, for a look at its rules.
      await site.said('resume');
      for (const { name } of cases.filter((each) => each.name.startsWith('old'))) {
        const isTakenOver = async () =>
          JSON.stringify(await site.get('services', name)).includes('"manager":"kubectl"') ||
          undefined;
        await poll(isTakenOver, patience.timeout, patience.interval);
      }
      await site.restartSyncer({ env: { SYNCER_REGISTRY_DEFAULTS: 'isolate: false' } });
      await provide(cases.map(({ name }) => name).filter((name) => name.startsWith('new')));
    }, startLimitMs);
    afterAll(async () => {
      for (const end of undo.reverse()) await end();
    }, 120_000);

    it('is warned of without isolate', async () => {
      expect(await site.said('doctor')).toMatch(/Helm .* REDIS_PORT .* registry\.options\.isolate/);
    });

    it('loses the label that an earlier version has left on it, on its slices and on its Endpoints', async () => {
      await expect.poll(() => labelledAs('early'), patience).toEqual([]);
    });

    it.each(Object.entries(ways))(
      'is applied over the copy on the %s side',
      async (_way, words) => {
        const applied = cases.filter((each) => each.words === words);
        for (const { name } of applied) {
          await expect
            .poll(async () => JSON.stringify(await site.get('services', name)), patience)
            .toContain('"manager":"kubectl"');
        }
        await site.kubectl(
          [...words, '-f', '-'],
          listOf(applied.map(({ name, spec }) => serviceOf(name, spec))),
        );
        for (const { name, spec } of applied) {
          expect((await site.get('services', name))?.spec, name).toMatchObject(spec);
          await expect.poll(() => labelledAs(name), patience).toEqual([]);
          // An ExternalName has no endpoints, so the copy gets another name.
          const under = spec === specs.alias ? `${name}-default` : name;
          await expect.poll(() => site.behind(under), patience).toEqual([far]);
        }
      },
    );

    it.each(Object.entries(ways))(
      'remains the same service after an apply on the %s side',
      async (way, words) => {
        const name = `moving-${way}`;
        withdrawals.push(await site.provide(name, `${far}:9090`, 'shop'));
        await expect.poll(() => site.get('endpoints', name), patience).toBeDefined();
        await site.kubectl([...words, '-f', '-'], serviceOf(name, specs.other));
        expect((await site.get('services', name))?.metadata.annotations).toMatchObject({
          'servicecenter-syncer/app': 'shop',
        });
      },
    );

    it('keeps what it has patched, taken over with Helm, or applied as Endpoints', async () => {
      await provide(['patched', 'adopted', 'by-hand']);
      await site.kubectl([
        'patch',
        'service',
        'patched',
        '-p',
        JSON.stringify({ spec: { ports: [{ name: 'db', port: 5432 }] } }),
      ]);
      await helm('adopted', specs.same, '--take-ownership', '--force-conflicts');
      const subsets = [{ addresses: [{ ip: '10.7.0.7' }], ports: [{ name: 'http', port: 80 }] }];
      const endpoints = {
        apiVersion: 'v1',
        kind: 'Endpoints',
        metadata: { name: 'by-hand' },
        subsets,
      };
      await site.kubectl(
        ['apply', '-f', '-'],
        listOf([endpoints, serviceOf('by-hand', specs.manual)]),
      );
      for (const name of ['patched', 'adopted', 'by-hand'])
        await expect.poll(() => labelledAs(name), patience).toEqual([]);
      // Kubernetes makes a slice of Endpoints only without our label skip-mirror.
      await expect.poll(() => site.behind('by-hand'), patience).toEqual(['10.7.0.7', far]);
    });

    it('stays as it is when the last copies leave', async () => {
      await provide(['left']);
      const ofApplications = () =>
        site.list('services', 'default', 'app.kubernetes.io/managed-by!=servicecenter-syncer');
      const before = await ofApplications();
      for (const withdraw of withdrawals.splice(0)) await withdraw();
      await expect.poll(labelled, patience).toEqual([]);
      expect(await site.list('endpointslices', 'default', ourLabel)).toEqual([]);
      expect(await ofApplications()).toEqual(before);
      expect(await site.behind('by-hand')).toEqual(['10.7.0.7']);
    });

    it('is not deleted by the clean-up of the manual, even if no syncer has taken the label off', async () => {
      await provide(['unused', 'late', 'late-alias']);
      await site.stopSyncer();
      await site.kubectl([
        'patch',
        'service',
        'late',
        '-p',
        JSON.stringify({ spec: { selector } }),
      ]);
      await site.kubectl([
        'patch',
        'service',
        'late-alias',
        '-p',
        JSON.stringify({ spec: specs.alias }),
      ]);
      const manual = await readFile(
        new URL('../../../docs/registries/kubernetes.md', import.meta.url),
        'utf8',
      );
      const [, commands = ''] = /### Cleaning up\n.*?```sh\n(.*?)```/s.exec(manual) ?? [];
      const PATH = `${dirname(await programPath('kubectl'))}:${process.env.PATH}`;
      await promisify(execFile)('bash', ['-ec', commands], {
        env: { PATH, HOME: site.folder, KUBECONFIG: site.kubeconfig },
      });
      expect(
        (await site.list('services', 'default', ourLabel)).map(({ metadata }) => metadata.name),
      ).toEqual(['late', 'late-alias']);
      expect(await site.behind('unused')).toEqual([]);
      for (const withdraw of withdrawals.splice(0)) await withdraw();
    });

    it('is installed in every way with the manifest of the manual, of which doctor does not warn', async () => {
      await site.restartSyncer({ env: await site.applyManifest('registry.yaml', 'default') });
      await provide(['created', 'charted', 'headless', 'redis'], 'imported');
      await site.kubectl(['create', 'service', 'clusterip', 'created', '--tcp=8080']);
      await site.kubectl(
        ['apply', '--server-side', '--field-manager=flux', '-f', '-'],
        serviceOf('headless', headless),
      );
      await helm('charted', specs.unnamed);
      // The kubelet makes variables only of the Services in the namespace of a pod.
      expect(await site.get('services', 'redis')).toBeUndefined();
      expect(await site.said('doctor')).not.toMatch(/isolate|namespace|range/);
    });

    it('can be uninstalled and installed again with that manifest, although copies stood by for it', async () => {
      await helm('standing', specs.other);
      await site.provide('standing', `${far}:9090`);
      await expect.poll(() => site.behind('standing'), patience).toEqual([far]);
      await site.helm(['uninstall', 'standing']);
      await expect.poll(() => site.behind('standing', 'imported'), patience).toEqual([far]);
      await helm('standing', specs.other);
    });
  },
  180_000,
);
