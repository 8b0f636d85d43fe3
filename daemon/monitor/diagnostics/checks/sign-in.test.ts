import { expect, it, onTestFinished } from 'vitest';
import { loadConfig } from '../../../config/load.ts';
import { client, startMockProvider } from '../../../api/auth/provider.fixture.ts';
import { systemClock } from '../../../support/clock.ts';
import { createCheckContext } from '../context.ts';
import { signIn } from './sign-in.ts';

const url = new URL('/', client.redirectUri).href;

it.each([
  [{ url }, {}, 'ok', 'doctor.text.sign-in'],
  [{ url: 'https://other.test/' }, {}, 'fail', 'errors.sign-in.redirect-uri.text'],
  // The address of the page is only a guess.
  [{}, {}, 'warn', 'errors.sign-in.redirect-uri.text'],
  [{ url }, { scopes: ['teams'] }, 'fail', 'errors.sign-in.refused.text'],
  [{ url }, { claim: 'name' }, 'warn', 'errors.sign-in.mutable-claim.text'],
])('with %j and %j: %s', async (page, more, status, key) => {
  const provider = await startMockProvider({ foreignScopes: ['teams'] });
  onTestFinished(() => provider.close());
  const { clientId, secret } = client;
  const settings = { issuer: provider.issuer, clientId, secret, viewers: ['*'], ...more };
  const { config, problems } = loadConfig({
    flags: { config: 'syncer.yaml' },
    environment: {},
    readFile: () => JSON.stringify({ ui: { bind: '127.0.0.1:30180', ...page, signIn: settings } }),
    machine: { hostname: 'host', stateRoot: '/state' },
  });
  if (config === undefined) throw new Error(JSON.stringify(problems));
  const context = createCheckContext(config, systemClock, undefined);
  const finding = await signIn.run(context, new AbortController().signal);
  expect(finding).toMatchObject({ status, text: { key } });
});
