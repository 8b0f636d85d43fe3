import { expect, it } from 'vitest';
import type { Answer } from '../../http/answer.ts';
import { codes } from './api.ts';
import type { Call } from './client.ts';
import { ok, refused } from './driver.fixture.ts';
import { createHealthCheck } from './health-check.ts';

it.each([
  ['has its database', refused(400, codes.serviceGone), true],
  ['limits the account to some services', refused(403, codes.noPermission), true],
  ['has lost its database', refused(500, '500003'), false],
  ['does not accept the token', refused(401, '401201'), false],
])('checks a 2.x that %s without listing its services', async (_name, answer, isSound) => {
  const paths: string[] = [];
  const call = async ({ path }: Call): Promise<Answer> => {
    paths.push(path);
    if (path.includes('/microservices/')) return refused(401, '401201', 'no valid resouce scope');
    return path.includes('/existence?') ? answer : ok({ services: [] });
  };
  const client = { address: 'a', call, close: async () => undefined };
  expect((await createHealthCheck(client, [], () => true)('a')).ok).toBe(isSound);
  expect(paths).toEqual([expect.stringMatching(/\/existence\?.*noCache=1/)]);
});
