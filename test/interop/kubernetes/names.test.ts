// Services whose names become the same in Kubernetes. Pods call them through CoreDNS and kube-proxy.

import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { skipNote } from '../../support/missing.ts';
import {
  releasedMissing,
  releasedProgram,
  withClosedPools,
} from '../../support/released-program.ts';
import { startLimitMs } from './api-server.ts';
import { nodeMissing, startNode, type ClusterNode } from './cluster-node.ts';
import { patience, startImportingSite, type ImportingSite } from './importing-site.ts';

const skipped = skipNote(nodeMissing ?? releasedMissing(withClosedPools));

describe.skipIf(skipped !== '')(
  `a name that needs no change${skipped}`,
  () => {
    const undo: (() => unknown)[] = [];
    let site: ImportingSite;
    let node: ClusterNode;
    let withdrawOldOwner: () => Promise<void>;

    /** The instance answers with the name of its service. */
    const provide = async (name: string, app?: string) =>
      site.provide(name, `${node.ipv4}:${await node.answering(name)}`, app);
    const answers = (name: string, service: string) =>
      vi.waitFor(
        async () => expect(await node.call(`${name}.default`, 80), name).toBe(service),
        patience,
      );
    const names = async (start: string) =>
      (await site.list('services', 'default'))
        .map(({ metadata }) => metadata.name)
        .filter((name) => name.startsWith(start));

    beforeAll(async () => {
      // The last release works with both versions that run here.
      site = await startImportingSite({ controllers: true }, undo, { program: releasedProgram() });
      node = await startNode(site.server);
      undo.push(() => node.close());
      await site.restartSyncer({ program: releasedProgram(withClosedPools) });
      await provide('old_name');
      await answers('old-name', 'old_name');
      withdrawOldOwner = await provide('old-name');
      await answers('old-name-default', 'old-name');
      await site.restartSyncer();
      // A site of 0.1.0 is paused after its upgrade, for a look at its rules.
      await site.said('resume');
    }, startLimitMs);
    afterAll(async () => {
      for (const end of undo.reverse()) await end();
    }, 120_000);

    it('goes to its owner after an upgrade, whose former name keeps working', async () => {
      await answers('old-name', 'old-name');
      await answers('old-name-default', 'old-name');
      const [displaced = ''] = (await names('old-name-')).filter(
        (name) => name !== 'old-name-default',
      );
      await answers(displaced, 'old_name');
      await expect.poll(() => site.said('why', 'old_name'), patience).toContain(displaced);
    });

    it('goes to its owner, if that arrives later, and the other service never lacks its copy', async () => {
      await provide('user_center');
      await answers('user-center', 'user_center');
      const copies = async () => JSON.stringify(await site.list('endpointslices', 'default'));
      await provide('user-center');
      let slices: string;
      do {
        slices = await copies();
        expect(slices).toContain('"servicecenter-syncer/service":"user_center"');
      } while (!slices.includes('"name":"user-center-default-'));
      await answers('user-center', 'user-center');
      await answers('user-center-default', 'user_center');
      await expect
        .poll(() => site.said('why', 'user_center'), patience)
        .toContain('user-center-default');
    });

    it('stays with its owner, if that arrives first', async () => {
      await provide('pay-gate');
      await answers('pay-gate', 'pay-gate');
      await provide('Pay.Gate');
      await answers('pay-gate-default', 'Pay.Gate');
      await answers('pay-gate', 'pay-gate');
    });

    it('is taken back from a service that only got it because its own was taken', async () => {
      await provide('pay-gate-default');
      await answers('pay-gate-default', 'pay-gate-default');
      expect(await names('pay-gate')).toHaveLength(3);
    });

    it('leads to no other service if an application replaces the Service', async () => {
      await provide('stock', 'shop');
      await answers('stock', 'stock');
      const service = {
        apiVersion: 'v1',
        kind: 'Service',
        metadata: { name: 'stock' },
        spec: { selector: { app: 'other' }, ports: [{ name: 'http', port: 80 }] },
      };
      await site.kubectl(['replace', '--force', '-f', '-'], service);
      await answers('stock-shop', 'stock');
      await expect.poll(() => site.behind('stock'), patience).toEqual([]);
    });

    it('is the same after a restart, and nothing was removed or is left over', async () => {
      const services = async () =>
        (await site.list('services', 'default')).map(({ metadata }) => [
          metadata.name,
          metadata.uid,
        ]);
      await expect.poll(() => site.said('diff'), patience).not.toMatch(/not written|missing/i);
      expect(await site.said('activity')).toMatch(/created/i);
      expect(await site.said('activity')).not.toMatch(/removed/i);
      const before = await services();
      await site.restartSyncer();
      await provide('later');
      await answers('later', 'later');
      expect((await services()).filter(([name]) => name !== 'later')).toEqual(before);
      await expect.poll(() => site.said('status'), patience).toMatch(/in sync/i);
    });

    it('loses its former name with its last copy', async () => {
      await withdrawOldOwner();
      await expect.poll(() => names('old-name'), patience).toHaveLength(1);
    });
  },
  120_000,
);
