// One of three syncers is replaced, and the site goes back to one, with real daemons and etcd. Each test continues the last.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readPool } from '../../daemon/mesh/trust/pool-file.ts';
import { backToOne } from '../../proto/actions/back-to-one.ts';
import { controlAddress } from '../../proto/control/address.ts';
import { connectControl } from '../../proto/control/client.ts';
import { contractHandlers } from '../../proto/control/contract-handlers.ts';
import { startRegistry, type TestRegistry } from '../support/registry.ts';
import { runSyncer } from '../support/run-syncer.ts';
import {
  eventually,
  flagsIn,
  json,
  kill,
  Machines,
  pidAt,
  problemsAt,
  until,
} from './set-up-machine.ts';
import type { Place } from './set-up-machine.ts';

const machines = new Machines();
let registry: TestRegistry;
let ops: Place, first: Place, second: Place, third: Place;

const running = async () =>
  (await json(first, 'replicas status')).replicas.flatMap(({ node, status, etcd }: any) =>
    status === 'alive' && etcd === 'started' ? node : `${node} is ${status}`,
  );
/** As after a reboot. A daemon that stops by itself ends the command. */
const boot = ({ dataDir }: Place) => runSyncer(dataDir, ['daemon']);

async function replace(node: string, next: string): Promise<Place> {
  const { line, ...rest } = await json(ops, `sites replace hub/${node} --yes`);
  expect(rest, JSON.stringify(rest)).toMatchObject({ exit: 0 });
  return machines.setUp(next, flagsIn(line));
}

describe(
  'the machines of a site with three syncers',
  { tags: ['posix', 'etcd'], timeout: 240_000 },
  () => {
    beforeAll(async () => {
      registry = await startRegistry('lab');
      first = await machines.setUp('one', [
        '--cluster-name',
        'hub',
        '--registry-addr',
        registry.url,
      ]);
      const { code } = await json(first, 'invite');
      const workstation = [
        '--cluster-name',
        'ops',
        '--registry-kind',
        'none',
        '--invitation',
        code,
      ];
      ops = await machines.setUp('ops', workstation);
      await json(first, 'managers allow ops --role admin --yes');
      await until(async () => (await json(ops, 'managers --at hub')).exit === 0);
      const { codes } = await json(ops, 'replicas invite --at hub');
      second = await machines.setUp('two', ['--invitation', codes[0]]);
      third = await machines.setUp('three', ['--invitation', codes[1]]);
      expect(await json(first, 'replicas switch --wait 1m')).toMatchObject({ switched: true });
      await until(async () => (await running()).join() === 'one,three,two');
    }, 240_000);

    afterAll(async () => {
      await machines.close();
      await registry.close();
    });

    it('replaces a dead one, which stops for good when it comes back', async () => {
      await kill(second);
      await eventually(() => json(ops, 'sites replace hub/three --dry-run')).toMatchObject({
        exit: 1,
      });
      // The first line is lost.
      await eventually(() => json(ops, 'sites replace hub/two --yes')).toMatchObject({
        done: true,
      });
      const former = second;
      second = await replace('two', 'four');
      await eventually(running).toEqual(['four', 'one', 'three']);
      expect(await boot(former)).toMatchObject({ code: 0 });
      expect(await boot(former)).toMatchObject({ code: 78 });
    });

    it('replaces a running one', async () => {
      const former = third;
      third = await replace('three', 'five');
      expect(await pidAt(former)).toBeUndefined();
      await eventually(running).toEqual(['five', 'four', 'one']);
    });

    it('revokes the key of the first one, which has admitted the other two', async () => {
      const former = first;
      const { id } = readPool(former.dataDir).key;
      await kill(former);
      await eventually(() => json(ops, 'sites replace hub/one --yes')).toMatchObject({ exit: 0 });
      first = await replace('one', 'six');
      await eventually(running).toEqual(['five', 'four', 'six']);
      for (const { dataDir } of [ops, first, second, third])
        await eventually(async () => readPool(dataDir).roster.rootsOf('hub').length).toBe(3);
      expect(readPool(ops.dataDir).roster.expelled.has(id)).toBe(true);
      expect(await boot(former)).toMatchObject({ code: 0 });
      expect(await boot(former)).toMatchObject({ code: 78 });
    });

    it('stops the other two for good on the way back to one, also one that is offline', async () => {
      await kill(first);
      await eventually(() => problemsAt(second)).not.toEqual([]);
      const client = await connectControl(controlAddress(ops.dataDir), { version: 'test' });
      const daemonOf = (node: string) =>
        contractHandlers(
          { client: async () => client.at({ site: 'hub', node }), drop: () => undefined },
          'test',
        );
      const site = { name: 'hub', daemon: daemonOf('four'), replicas: { daemonOf } };
      const action = backToOne('four');
      await eventually(() => action.plan(site)).toMatchObject({ away: 1 });
      const result = await action.apply(site, await action.plan(site));
      client.close();
      expect(result).toMatchObject({ isSingle: true, areExpelled: true, left: ['six'] });
      await eventually(() => pidAt(third)).toBeUndefined();
      expect(await boot(first)).toMatchObject({ code: 0 });
      for (const place of [first, third]) {
        const { code, error } = await boot(place);
        expect([code, error]).toEqual([78, expect.stringContaining('stopped for good')]);
      }
      await eventually(() => problemsAt(second)).toEqual([]);
      await eventually(() => json(ops, 'status --at hub')).toMatchObject({
        identity: { node: 'four' },
      });
    });
  },
);
