// A running site of three replicas closes its pool, and its etcd changes over to mutual TLS. Real daemons, real etcd.
// Upgrades, crashes and replaced replicas are in test/interop/cluster/encryption.test.ts.
// @module-tag etcd

import { expect, it, onTestFinished } from 'vitest';
import { makeSiteKey } from '../../daemon/mesh/trust/site-key.ts';
import { mappingsAgree } from '../support/mapping-check.ts';
import { certificateOf, secure, settled, statusSays, waysIn } from '../support/encrypted-site.ts';
import { poll } from '../support/poll.ts';
import { prepareSites } from '../support/replica-sites.ts';

it('encrypts etcd once every replica has a key, and then admits only them', async () => {
  const guide = await prepareSites(['beijing'], 'lab');
  onTestFinished(() => guide.stop(), 120_000);
  const site = guide.sites[0]!;
  const [one, two, three] = ['syncer011', 'syncer012', 'syncer013'];
  await Promise.all([one, two, three].map((node) => guide.startReplica(site, node)));
  await settled(site, false);
  await statusSays(site, one, 'etcd is not encrypted. It will be once');

  const join = await secure(site, one);
  await join(two);
  await statusSays(site, one, `not encrypted yet, and waits for ${three}: no key of this pool`);
  const ways = (own: object, expected: readonly string[]) =>
    poll(async () => {
      expect(await waysIn(site, one, own)).toEqual(expected);
      return true;
    }, 60_000);
  await ways({}, ['peer http']);

  await join(three);
  await settled(site, true);
  await statusSays(site, two, 'etcd is encrypted: only the replicas of this site can connect.');
  await ways(certificateOf(site, one), ['peer https', 'client https']);
  await ways(certificateOf(site, two), ['peer https']);
  const { chain, key } = makeSiteKey().issue(Date.now(), ['127.0.0.1']);
  expect(await waysIn(site, one, { cert: chain, key })).toEqual([]);
  expect(await waysIn(site, one, {})).toEqual([]);
  await mappingsAgree(site);
}, 600_000);
