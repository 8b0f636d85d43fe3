// Installs the Helm chart with the real `helm`. The API server has no nodes, so the test runs the containers as processes,
// with the arguments and variables that it reads back from the server.

import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { chart, manifestFile, manifests, renderManifest } from '../../../build/helm/manifests.ts';
import { application, metricsAddress } from '../../../build/package/headless/image.ts';
import { chartName } from '../../../build/release/assemble.ts';
import product from '../../../package.json' with { type: 'json' };
import { shellWord } from '../../../proto/text/typed-text.ts';
import { startDaemon } from '../../support/daemon.ts';
import { skipNote } from '../../support/missing.ts';
import { hostsUnavailable } from '../../support/netns.ts';
import {
  releasedFolder,
  releasedMissing,
  second,
  third,
  withClosedPools,
} from '../../support/released-program.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import { syncerProgram } from '../../support/syncer-program.ts';
import { isolatedNetwork, type Machine } from '../manual/machines.ts';
import { openPage, wordsOf } from '../manual/page.ts';
import { invite, startSite, withLab } from '../manual/sites.ts';
import { startLimitMs } from './api-server.ts';
import { kubeconfigOf } from './fixture.ts';
import { patience, startImportingSite, type ImportingSite } from './importing-site.ts';
import { clusterMissing, programPath } from './programs.ts';

interface Probe {
  readonly httpGet: { readonly path: string; readonly port: string };
}
interface Container extends Partial<Record<`${'startup' | 'liveness' | 'readiness'}Probe`, Probe>> {
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly env: readonly { readonly name: string; readonly value?: string }[];
  readonly ports: readonly { readonly name: string; readonly containerPort: number }[];
}

/** Returns what stands for a file of the image here. */
const outsideImage = (word: string): string =>
  word
    .replace(`${application}/node/node`, process.execPath)
    .replace(`${application}/daemon`, dirname(syncerProgram))
    .replace(`${application}/etcd/`, '');

const required = {
  clusterName: 'beijing',
  registry: { addresses: ['http://service-center:30100'] },
};
const skipped = skipNote(clusterMissing('kubectl', 'helm', 'helm3') ?? releasedMissing(second));
const noMachines = skipNote(hostsUnavailable());

describe.skipIf(skipped !== '')(`the Helm chart${skipped}`, () => {
  const undo: (() => unknown)[] = [];
  let site: ImportingSite;
  beforeAll(async () => {
    site = await startImportingSite({ controllers: true }, undo);
  }, startLimitMs);
  afterAll(async () => {
    for (const end of undo.reverse()) await end();
  });

  const kubectl = (line: string, input?: string | object) => site.kubectl(wordsOf(line), input);
  const field = (object: string, path: string) => kubectl(`get ${object} -o jsonpath={${path}}`);
  /** Installs or upgrades a release in a namespace of the same name. */
  const install = (name: string, values: object) =>
    site.helm(
      ['upgrade', '--install', name, chart, '-n', name, '--create-namespace', '-f', '-'],
      values,
    );

  /** Returns the container of a pod of a StatefulSet, with the name of the pod filled in. */
  async function containerOf(pod: string, namespace: string) {
    const set = `statefulset ${pod.replace(/-\d$/, '')} -n ${namespace}`;
    const text = await field(set, '.spec.template.spec.containers[0]');
    const container = JSON.parse(text.replaceAll('$(POD)', pod)) as Container;
    const env = Object.fromEntries(container.env.map(({ name, value = pod }) => [name, value]));
    return { ...container, env };
  }

  /** Starts the container of a pod on a machine, and waits until its probes succeed. */
  async function runPod(machine: Machine, pod: string, namespace: string): Promise<void> {
    const {
      env,
      command = ['syncer', 'daemon'],
      args = [],
      ports,
      ...probes
    } = await containerOf(pod, namespace);
    const ofImage = { SYNCER_METRICS_ADDR: metricsAddress };
    const variables = Object.entries({ ...ofImage, ...env }).map((pair) => pair.join('='));
    const words = [...variables, ...command.map(outsideImage), ...args];
    const line = words
      .map((word) => shellWord(word.replace('/var/lib/syncer', machine.home)))
      .join(' ');
    await machine.start(`env ${line}`, /"ready"|serving client traffic/);
    for (const probe of [probes.startupProbe, probes.livenessProbe, probes.readinessProbe]) {
      if (probe === undefined) continue;
      const port = ports.find(({ name }) => name === probe.httpGet.port)?.containerPort;
      await machine.until(
        `curl -sSi http://${machine.address}:${port}${probe.httpGet.path}`,
        '200 OK',
      );
    }
  }

  it('passes the linter, and has the version of the product', async () => {
    await site.helm(['lint', '--strict', chart, '-f', '-'], required);
    const { version } = product;
    expect(parse(await site.helm(['show', 'chart', chart]))).toMatchObject({
      version,
      appVersion: version,
    });
    expect(await site.helm(['package', chart, '-d', site.folder])).toContain(chartName(version));
  });

  it('joins with a Secret, and ignores the retired level', async () => {
    const setup = { secret: 'code', managedBy: 'ops' };
    const render = (values: object) =>
      site.helm(['template', 'a', chart, '-f', '-'], { ...required, ...values });
    const text = await render({ setup });
    expect(text).toMatch(/'@(\S+)\/invitation'.*"ops".*mountPath: \1 .*secretName: code/s);
    expect(await render({ setup, compatibility: '0.2.0' })).toBe(text);
    await expect(render({ setup: { managedBy: 'ops' } })).rejects.toThrow('setup.secret is empty');
  });

  it.each(manifests)('is the source of $name', async (manifest) => {
    expect(await readFile(manifestFile(manifest), 'utf8'), 'run node build/helm/write.ts').toBe(
      await renderManifest(manifest, await programPath('helm')),
    );
  });

  it.each([
    [{ clusterName: '' }, '--set clusterName='],
    [{ registry: {} }, 'registry.addresses is empty'],
    [{ replicas: 2 }, /replicas.*1, 3/],
    [{ replica: 3 }, /replica.* not allowed/],
    [{ replicas: 3, service: { advertise: 'sync:30190' } }, 'cannot share an address'],
  ])('refuses %j', async (values, message) => {
    await expect(install('wrong', { ...required, ...values })).rejects.toThrow(message);
  });

  it.skipIf(noMachines !== '')(
    `runs one syncer, with the command of the manual${noMachines}`,
    async () => {
      const line = openPage('start/install.md').take('helm install', {
        './build/helm/chart': `'${chart}'`,
      });
      expect(await site.helm(wordsOf(line).slice(1))).toContain('syncer-0 -- syncer join CODE');
      onTestFinished(async () => {
        await site.helm(['uninstall', 'syncer']);
      });
      expect(await field('statefulset syncer', '..automountServiceAccountToken')).toBe('false');
      const add = isolatedNetwork();
      await withLab(add('10.0.0.1', 'service-center'), 'orders');
      const shanghai = await withLab(add('10.0.0.2'));
      const pod = add('10.0.1.1');
      await Promise.all([runPod(pod, 'syncer-0', 'default'), startSite(shanghai, 'shanghai')]);
      expect(await pod.run('syncer status --json')).toMatch(/"standing": ?"closed"/);
      // As the kubelet of an IPv6 cluster asks.
      expect(await pod.run('curl -sSi http://[::1]:30193/healthz')).toContain('200 OK');
      await pod.run(`syncer join ${await invite(shanghai)}`);
      await shanghai.until('syncer instances orders', 'beijing');
    },
  );

  it.skipIf(noMachines !== '')(`runs three syncers with their etcd${noMachines}`, async () => {
    await install('three', { ...required, replicas: 3 });
    expect(await field('pdb -n three', '..matchLabels.app')).toBe('three three-etcd');
    await expect(install('three', required)).rejects.toThrow('replicas cannot change to 1');
    const add = isolatedNetwork();
    await withLab(add('10.0.0.1', 'service-center'), 'orders');
    const members = [0, 1, 2].map((at) => add(`10.0.1.${at + 1}`, `three-etcd-${at}.three-etcd`));
    const pods = [
      add('10.0.2.1', 'three'),
      add('10.0.2.2', 'three'),
      add('10.0.2.3', 'three'),
    ] as const;
    await Promise.all([
      ...members.map((machine, at) => runPod(machine, `three-etcd-${at}`, 'three')),
      ...pods.map((machine, at) => runPod(machine, `three-${at}`, 'three')),
    ]);
    await pods[0].until(
      'syncer replicas status',
      /One more syncer may fail.*beijing-three-0.*beijing-three-1.*beijing-three-2/,
    );
    expect(await pods[2].run('syncer status --json')).toMatch(/"standing": ?"closed"/);

    // As the notes of the chart say.
    const shanghai = await withLab(add('10.0.0.2'));
    await startSite(shanghai, 'shanghai');
    await pods[0].run(`syncer join ${await invite(shanghai)}`);
    for (const pod of pods.slice(1)) await pod.run(`syncer join ${await invite(pods[0])}`);
    await shanghai.until('syncer instances orders', 'beijing');
  });

  it('writes copies with its service account, which may do little else', async () => {
    await install('own', {
      clusterName: 'north',
      registry: { kind: 'kubernetes' },
      kubernetes: { namespace: 'copies' },
      join: [site.gossip],
      env: [{ name: 'SYNCER_REACH_TRY', value: 'off' }],
      config: {
        rules: {
          import: [{ match: {}, action: 'include', rename: { service: 'south-{service}' } }],
        },
      },
    });
    const account = await field('statefulset own -n own', '..serviceAccountName');
    const token = (await kubectl(`create token ${account} -n own`)).trim();
    const files = {
      KUBECONFIG: join(site.folder, 'of-pod'),
      SYNCER_CONFIG: join(site.folder, 'syncer.yaml'),
    };
    await writeFile(files.KUBECONFIG, kubeconfigOf(site.server.port, 'own', { token }));
    await writeFile(files.SYNCER_CONFIG, await field('configmap own -n own', '.data.*'));
    const dataDir = join(site.folder, 'own');
    const local = [
      '--bind-addr',
      '127.0.0.1:0',
      '--rpc-addr',
      '127.0.0.1:0',
      '--data-dir',
      dataDir,
    ];
    const daemon = await startDaemon({
      cluster: 'north',
      registries: [],
      dataDir,
      env: { ...(await containerOf('own-0', 'own')).env, ...files },
      // Without the usual flags, which would override the variables.
      wrap: (command) => [...command.slice(0, 3), ...local],
    });
    onTestFinished(async () => {
      await daemon.stop();
    });

    const remove = await site.provide('orders', '10.1.2.3:8080');
    const copies = () => site.behind('south-orders', 'copies');
    await expect.poll(copies, patience).toEqual(['10.1.2.3']);
    await expect.poll(() => kubectl('get leases -n own'), patience).toContain('syncer-north');
    await remove();
    await expect.poll(copies, patience).toEqual([]);
    await expect
      .poll(async () => (await askSyncer(dataDir, ['status'])).out, patience)
      .toContain('In sync with 1 site');
    expect(JSON.stringify(daemon.log)).not.toMatch(/forbidden/i);
    for (const action of [
      'get secrets -n own',
      'create services -n own',
      'delete services -n default',
    ]) {
      const question = `auth can-i ${action} --as system:serviceaccount:own:${account}`;
      await expect(kubectl(question)).rejects.toMatchObject({ stdout: 'no\n' });
    }
    await site.helm(['uninstall', 'own', '-n', 'own']);
    expect(await field('namespace copies', '.status.phase')).toBe('Active');
  });

  it('adds a ServiceMonitor and the other options in an upgrade', async () => {
    const versions = [
      {
        name: 'v1',
        served: true,
        storage: true,
        schema: {
          openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
        },
      },
    ];
    const names = { kind: 'ServiceMonitor', plural: 'servicemonitors' };
    await site.server.call('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
      metadata: { name: 'servicemonitors.monitoring.coreos.com' },
      spec: { group: 'monitoring.coreos.com', scope: 'Namespaced', names, versions },
    });
    const values = { ...required, storageClassName: 'fast' };
    await install('more', values);
    onTestFinished(async () => {
      await site.helm(['uninstall', 'more', '-n', 'more']);
    });
    await install('more', {
      ...values,
      serviceMonitor: { enabled: true, labels: { release: 'prometheus' } },
      service: { type: 'NodePort', annotations: { team: 'blue' }, advertise: '203.0.113.7:30190' },
      envFrom: [{ secretRef: { name: 'login' } }],
      volumes: [{ name: 'ca', secret: { secretName: 'ca' } }],
      volumeMounts: [{ name: 'ca', mountPath: '/etc/syncer/ca' }],
      imagePullSecrets: [{ name: 'images' }],
      nodeSelector: { zone: 'a' },
      tolerations: [{ operator: 'Exists' }],
    });
    const monitor = 'servicemonitors -n more -l release=prometheus';
    const selected = `services -n more -l app=${await field(monitor, '..matchLabels.app')}`;
    expect(await field(selected, '..ports[0].name')).toBe(
      await field(monitor, '..endpoints[0].port'),
    );
    expect(await field('service more -n more', '..nodePort')).toBe('30190 30190 30191');
  });

  // Without nodes, no pod becomes ready, as with a wrong image.
  describe.each(['helm', 'helm3'] as const)('an upgrade with %s', (helm) => {
    const released = (): string => releasedFolder('build/helm/chart', third);
    let releases = 0;
    function newRelease() {
      const name = `${helm}-${(releases += 1)}`;
      const run = (words: string[], values?: object) => site[helm]([...words, '-n', name], values);
      onTestFinished(async () => {
        await run(['uninstall', name]);
      });
      const words = ['upgrade', '--install', '--create-namespace', '-f', '-', name];
      const read = (kind: string, path: string) => field(`${kind} -n ${name}`, `.items[*].${path}`);
      return {
        name,
        read,
        upgrade: (from: string, values: object) =>
          run([...words, from], { ...required, ...values }),
        rollBack: () => run(['rollback', name]),
        /** Waits until the controller has seen this many pods of a StatefulSet, all with this tag. */
        async hasPods(count: number, tag: string, app = name) {
          await expect
            .poll(
              async () => [
                await read(`pods -l app=${app}`, '.image'),
                await read(`sts -l app=${app}`, 'status.replicas'),
              ],
              patience,
            )
            .toEqual([`servicecenter-syncer:${tag} `.repeat(count).trim(), String(count)]);
        },
      };
    }

    it.each([1, 3])(
      'replaces %i pods of the released chart that never became ready',
      async (replicas) => {
        const { name, read, upgrade, hasPods } = newRelease();
        const app = replicas === 1 ? name : `${name}-etcd`;
        await upgrade(released(), { replicas, image: { tag: 'wrong' } });
        await hasPods(replicas, 'wrong', app);
        const volumes = await read(`pvc -l app=${app}`, 'metadata.uid');
        await upgrade(chart, { replicas, image: { tag: 'right' } });
        await hasPods(replicas, 'right', app);
        expect(await read(`pvc -l app=${app}`, 'metadata.uid')).toBe(volumes);
      },
    );

    it('replaces the pod of a new release, also in a rollback', async () => {
      const { upgrade, hasPods, rollBack } = newRelease();
      for (const tag of ['first', 'second']) {
        await upgrade(chart, { image: { tag } });
        await hasPods(1, tag);
      }
      await rollBack();
      await hasPods(1, 'first');
      await expect(upgrade(chart, { replicas: 3 })).rejects.toThrow('replicas cannot change to 3');
    });

    it('keeps a released StatefulSet that is ready, and sets all node ports', async () => {
      const { name, read, upgrade, hasPods } = newRelease();
      await upgrade(released(), { image: { tag: 'old' } });
      await hasPods(1, 'old');
      const status = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };
      await kubectl(
        `patch pod ${name}-0 -n ${name} --subresource status -p '${JSON.stringify({ status })}'`,
      );
      await expect.poll(() => read('sts', 'status.readyReplicas'), patience).toBe('1');
      const id = await read('sts', 'metadata.uid');
      await upgrade(chart, { service: { type: 'NodePort' } });
      expect(await read('sts', 'metadata.uid')).toBe(id);
      expect(await read('services', '.nodePort')).toBe('30190 30190 30191');
      await upgrade(chart, { service: { type: 'ClusterIP' } });
      expect(await read('services', 'spec.ports[*].name')).toBe('gossip gossip-udp rpc');
      expect(await read('services', '.nodePort')).toBe('');
    });
  });

  it.each(manifests)('generates a $name that applies over the released ones', async (manifest) => {
    const apply = async (file: string) =>
      (await site.kubectl(['apply', '-o', 'name', '-f', file])).trim().split('\n');
    for (const commit of manifest.name === 'openshift.yaml'
      ? [second, third]
      : [withClosedPools, second, third]) {
      const before = await apply(join(releasedFolder('docs/kubernetes', commit), manifest.name));
      expect(await apply(manifestFile(manifest))).toEqual(expect.arrayContaining(before));
      await kubectl('delete services,statefulsets --all-namespaces -l app=syncer');
    }
  });
});
