import { expect, it, onTestFinished } from 'vitest';
import type { SyncerError } from '../../../proto/errors.ts';
import { loadConfig } from '../../config/load.ts';
import { systemClock } from '../../support/clock.ts';
import { signInOf } from './from-config.ts';
import { client, startMockProvider, type Quirks } from './provider.fixture.ts';

const email = 'kim@example.test';
const roles = { realm_access: { roles: ['ops'] } };

/** Returns the role or the code of the refusal, and the scopes that were asked for. */
async function signInWith(claim: string, quirks: Quirks) {
  const provider = await startMockProvider(quirks);
  onTestFinished(() => provider.close());
  const { clientId, secret, redirectUri } = client;
  const given = {
    issuer: provider.issuer,
    clientId,
    secret,
    claim,
    administrators: [email, 'ops'],
  };
  const ui = { bind: '127.0.0.1:30180', signIn: given };
  const { config, problems } = loadConfig({
    flags: {},
    environment: { SYNCER_CONFIG: 'syncer.yaml' },
    readFile: () => JSON.stringify({ ui }),
    machine: { hostname: 'host', stateRoot: '/state' },
  });
  expect(problems).toEqual([]);
  const signIn = signInOf(config!, systemClock)!;
  const { url, pending } = await signIn.begin(redirectUri);
  const { headers } = await fetch(url, { redirect: 'manual' });
  const outcome = await signIn
    .finish(new URL(headers.get('location') ?? '').searchParams, pending)
    .then(
      ({ role }) => role,
      (error: unknown) => (error as SyncerError).code.replace('sign-in.', ''),
    );
  return { outcome, scopes: new URL(url).searchParams.get('scope') };
}

it.each<[string, Quirks, string]>([
  ['email', { idToken: { email } }, 'unverified-email'],
  ['email', { idToken: { email }, userInfo: { sub: 'u2' } }, 'bad-answer'],
  ['email', { idToken: { email: 'Kim@example.test', email_verified: true } }, 'administrator'],
  ['realm_access.roles', { accessToken: roles }, 'administrator'],
  ['realm_access.roles', { userInfo: roles }, 'administrator'],
  ['a.b.roles', { idToken: { 'a.b': { roles: ['ops'] } } }, 'administrator'],
  ['groups', { idToken: { groups: null }, userInfo: { groups: ['ops'] } }, 'administrator'],
  ['email', { idToken: { email, email_verified: false } }, 'unverified-email'],
  ['email', { idToken: { email }, userInfo: { email, email_verified: false } }, 'unverified-email'],
])('the claim %s with %j gives %s', async (claim, quirks, outcome) => {
  expect((await signInWith(claim, quirks)).outcome).toBe(outcome);
});

it('does not ask for the scope groups for another claim', async () => {
  expect((await signInWith('realm_access.roles', {})).scopes).not.toContain('groups');
});
