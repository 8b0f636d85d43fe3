import { expect, it, onTestFinished } from 'vitest';
import type { SyncerError } from '../../../proto/errors.ts';
import { loadConfig } from '../../config/load.ts';
import { systemClock } from '../../support/clock.ts';
import { signInOf } from './from-config.ts';
import { client, startMockProvider, type Quirks } from './provider.fixture.ts';

const email = 'kim@example.test';
const roles = { realm_access: { roles: ['ops'] } };

/** Returns the role or the code of the refusal, and the scopes that were asked for. */
async function signInAt(compatibility: Level, claim: string, quirks: Quirks) {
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
    readFile: () => JSON.stringify({ compatibility, ui }),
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

it.each<[string, Quirks, string, string]>([
  ['email', { idToken: { email } }, 'administrator', 'unverified-email'],
  ['email', { idToken: { email }, userInfo: { sub: 'u2' } }, 'administrator', 'bad-answer'],
  [
    'email',
    { idToken: { email: 'Kim@example.test', email_verified: true } },
    'no-role',
    'administrator',
  ],
  ['realm_access.roles', { accessToken: roles }, 'no-role', 'administrator'],
  ['realm_access.roles', { userInfo: roles }, 'administrator', 'administrator'],
  ['a.b.roles', { idToken: { 'a.b': { roles: ['ops'] } } }, 'no-role', 'administrator'],
  [
    'groups',
    { idToken: { groups: null }, userInfo: { groups: ['ops'] } },
    'no-role',
    'administrator',
  ],
  // No level lets in an address that the provider marks as unverified.
  ['email', { idToken: { email, email_verified: false } }, 'unverified-email', 'unverified-email'],
  [
    'email',
    { idToken: { email }, userInfo: { email, email_verified: false } },
    'unverified-email',
    'unverified-email',
  ],
])(
  'the claim %s with %j gives %s at level 0.1.0, and %s later',
  async (claim, quirks, before, after) => {
    expect((await signInAt('0.1.0', claim, quirks)).outcome).toBe(before);
    expect((await signInAt('0.2.0', claim, quirks)).outcome).toBe(after);
  },
);

it('asks for the scope groups at level 0.1.0, whatever the claim', async () => {
  expect((await signInAt('0.1.0', 'realm_access.roles', {})).scopes).toContain('groups');
  expect((await signInAt('0.2.0', 'realm_access.roles', {})).scopes).not.toContain('groups');
});
