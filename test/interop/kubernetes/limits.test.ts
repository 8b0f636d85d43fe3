// A cluster with few Service addresses, admission policies, Pod Security, quotas and disruption budgets.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { skipNote } from '../../support/missing.ts';
import { startLimitMs } from './api-server.ts';
import { applyService, startPod } from './applications.ts';
import { patience, startImportingSite, type ImportingSite } from './importing-site.ts';
import { clusterMissing } from './programs.ts';

const skipped = skipNote(clusterMissing('kubectl'));
const admission = 'admissionregistration.k8s.io/v1';

/** Demands the label `team` and the annotation `example.com/owner` on everything that the syncer writes. */
const policy = {
  apiVersion: 'v1',
  kind: 'List',
  items: [
    {
      apiVersion: admission,
      kind: 'ValidatingAdmissionPolicy',
      metadata: { name: 'team' },
      spec: {
        matchConstraints: {
          resourceRules: [
            {
              apiGroups: ['*'],
              apiVersions: ['*'],
              operations: ['CREATE', 'UPDATE'],
              resources: ['services', 'endpoints', 'endpointslices', 'leases'],
            },
          ],
        },
        matchConditions: [
          { name: 'syncer', expression: "request.userInfo.username.endsWith(':syncer')" },
        ],
        validations: [
          {
            expression:
              "object.metadata.?labels.team.hasValue() && object.metadata.?annotations[?'example.com/owner'].hasValue()",
            message: 'every object needs a team',
          },
        ],
      },
    },
    {
      apiVersion: admission,
      kind: 'ValidatingAdmissionPolicyBinding',
      metadata: { name: 'team' },
      spec: { policyName: 'team', validationActions: ['Deny'] },
    },
  ],
};

describe.skipIf(skipped !== '')(
  `a cluster with limits${skipped}`,
  () => {
    const undo: (() => unknown)[] = [];
    let site: ImportingSite;
    let env: Record<string, string>;

    const arrives = (name: string) =>
      expect.poll(() => site.behind(name, 'imported'), patience).toEqual(['10.9.0.1']);
    const enforcePolicy = async (): Promise<void> => {
      await site.kubectl(['apply', '-f', '-'], policy);
      const trial = [
        'create',
        'service',
        'clusterip',
        'trial',
        '--clusterip=None',
        '-n',
        'imported',
        '--dry-run=server',
        '--as=system:serviceaccount:syncer:syncer',
      ];
      await expect
        .poll(() => site.kubectl(trial).catch(String), patience)
        .toContain('needs a team');
    };

    beforeAll(async () => {
      site = await startImportingSite(
        { controllers: true, flags: ['--service-cluster-ip-range=10.96.0.0/26'] },
        undo,
      );
      env = await site.applyManifest('openshift.yaml', 'syncer');
      await site.restartSyncer({ env });
    }, startLimitMs);
    afterAll(async () => {
      for (const end of undo.reverse()) await end();
    }, 120_000);

    it('admits the pod of the manifest for OpenShift as restricted, with any user id', async () => {
      const found = await site.kubectl([
        'get',
        'statefulset',
        'syncer',
        '-n',
        'syncer',
        '-o',
        'jsonpath={.spec.template.spec}',
      ]);
      expect(found).not.toMatch(/runAsUser|fsGroup/);
      const spec = {
        ...(JSON.parse(found) as object),
        volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
      };
      const create = (more: object) =>
        site.kubectl(['create', '-n', 'syncer', '--dry-run=server', '-f', '-'], {
          apiVersion: 'v1',
          kind: 'Pod',
          metadata: { name: 'admission-check' },
          spec: { ...spec, ...more },
        });
      await create({});
      await expect(create({ securityContext: {} })).rejects.toThrow(
        'violates PodSecurity "restricted',
      );
    });

    it('names the refusal of a policy, and writes the copy once that is lifted', async () => {
      await enforcePolicy();
      await site.provide('refused', '10.9.0.1:80');
      await expect
        .poll(() => site.said('status'), patience)
        .toMatch(/refuses 1 write.*needs a team.*addLabels/);
      expect(await site.said('status')).not.toMatch(/catching up/i);
      expect(await site.said('why', 'refused')).toContain('needs a team');
      await site.kubectl(['delete', '-f', '-'], policy);
      await arrives('refused');
      await expect.poll(() => site.said('status'), patience).not.toContain('refuses');
    });

    it('gets the labels and annotations that a policy demands from the options', async () => {
      await enforcePolicy();
      const SYNCER_REGISTRY_DEFAULTS =
        'isolate: true, addLabels: [team=platform], addAnnotations: [example.com/owner=Ops team]';
      await site.restartSyncer({ env: { ...env, SYNCER_REGISTRY_DEFAULTS } });
      await site.provide('labelled', '10.9.0.1:80');
      await arrives('labelled');
      await expect
        .poll(() => site.get('endpoints', 'labelled', 'imported'), patience)
        .toBeDefined();
      await expect
        .poll(
          () =>
            site.kubectl(['get', 'leases', '-n', 'syncer', '-l', 'team=platform', '-o', 'name']),
          patience,
        )
        .toContain('north');
      await site.kubectl(['delete', '-f', '-'], policy);
    });

    it.each([
      ['may list the ranges', true],
      ['has the permissions of an earlier manifest', false],
    ])(
      'leaves addresses to applications, and says so, if the syncer %s',
      async (_title, mayList) => {
        if (mayList)
          for (let count = 0; count < 75; count += 1)
            await site.provide(`many-${count}`, '10.9.0.1:80');
        else {
          const role = await site.kubectl(['get', 'clusterrole', 'syncer-read', '-o', 'json']);
          await site.kubectl(
            ['replace', '-f', '-'],
            role.replaceAll('servicecidrs', 'ingressclasses'),
          );
          await site.restartSyncer({ env });
        }
        // 62 addresses: 16 stay free, 2 are the cluster's and the syncer's, and 44 are for 77 services.
        await expect
          .poll(() => site.said('status'), patience)
          .toMatch(/refuses 33 writes.*10\.96\.0\.0\/26\) is nearly full/);
        expect(await site.list('services', 'imported')).toHaveLength(44);
        await site.kubectl(['create', 'service', 'clusterip', `own-${mayList}`, '--tcp=80']);
        await site.kubectl(['delete', 'service', `own-${mayList}`]);
      },
    );

    it('takes the other services once it has another range', async () => {
      env = await site.applyManifest('openshift.yaml', 'syncer');
      await site.kubectl(['apply', '-f', '-'], {
        apiVersion: 'networking.k8s.io/v1',
        kind: 'ServiceCIDR',
        metadata: { name: 'more' },
        spec: { cidrs: ['10.97.0.0/24'] },
      });
      await expect.poll(() => site.list('services', 'imported'), patience).toHaveLength(77);
    });

    it('counts copies in no disruption budget, and only a standby in a quota of applications', async () => {
      const shop = { name: 'shop', namespace: 'default' };
      const read = (object: string, fields: string) =>
        expect.poll(() => site.kubectl(['get', object, '-o', `jsonpath=${fields}`]), patience);
      const quota = 'services=2,pods=1,count/endpointslices.discovery.k8s.io=9';
      const used =
        '{.status.used.services} {.status.used.pods} {.status.used.count/endpointslices\\.discovery\\.k8s\\.io}';
      const budget = '{.status.currentHealthy} {.status.expectedPods} {.status.disruptionsAllowed}';
      await applyService(site, { ...shop, spec: { ports: [{ name: 'http', port: 80 }] } });
      await site.server.call('POST', '/api/v1/nodes', { metadata: { name: 'node' } });
      await startPod(site.server, shop, ['10.8.0.1']);
      await expect.poll(() => site.behind('shop'), patience).toEqual(['10.8.0.1']);
      await site.kubectl(['create', 'quota', 'own', `--hard=${quota}`]);
      await site.kubectl(['create', 'pdb', 'shop', '--selector=app=shop', '--min-available=1']);
      // The second Service is the cluster's own.
      await read('quota/own', used).toBe('2 1 1');

      // The manifest would not allow the standby.
      await site.restartSyncer();
      await site.provide('stock', '10.9.0.1:80');
      await site.provide('shop', '10.9.0.1:80');
      await arrives('stock');
      await expect.poll(() => site.behind('shop'), patience).toEqual(['10.8.0.1', '10.9.0.1']);
      await read('quota/own', used).toBe('2 1 2');
      await read('pdb/shop', budget).toBe('1 1 0');
      const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: 'shop-0' } };
      await expect(
        site.server.call('POST', '/api/v1/namespaces/default/pods/shop-0/eviction', eviction),
      ).rejects.toThrow('disruption budget');
      expect(
        await site.kubectl([
          'get',
          'pods,nodes',
          '-A',
          '-l',
          '!statefulset.kubernetes.io/pod-name',
          '-o',
          'name',
        ]),
      ).toBe('pod/shop-0\nnode/node\n');
    });
  },
  120_000,
);
