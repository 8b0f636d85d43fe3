import { describe, expect, it, onTestFinished } from 'vitest';
import { describeError, type SyncerError } from '../../../proto/errors.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import { systemClock } from '../../support/clock.ts';
import { client, startMockProvider, type Quirks } from './provider.fixture.ts';
import { createSignIn, type SignIn, type SignInSettings } from './sign-in.ts';

const { clientId, secret, redirectUri } = client;
const base = {
  clientId,
  secret,
  secretFile: undefined,
  ca: undefined,
  claim: 'groups',
  allowed: { administrator: ['ops', 'boss@example.test'], operator: [], viewer: [] },
};
const ops = { groups: ['ops'] };

async function at(quirks: Quirks, settings: Partial<SignInSettings> = {}): Promise<SignIn> {
  const provider = await startMockProvider(quirks);
  onTestFinished(() => provider.close());
  return createSignIn({ ...base, issuer: provider.issuer, ...settings }, systemClock);
}

async function signInAt(signIn: SignIn) {
  const { url, pending } = await signIn.begin(redirectUri);
  const { headers } = await fetch(url, { redirect: 'manual' });
  return signIn.finish(new URL(headers.get('location') ?? '').searchParams, pending);
}

/** Returns the role, or what the person reads instead. */
const outcomeAt = (signIn: SignIn): Promise<string> =>
  signInAt(signIn).then(
    ({ role }) => role,
    (error: unknown) =>
      Object.values(describeError(error as SyncerError, createTranslator('en'))).join(' '),
  );

describe('an e-mail address', () => {
  const email = 'boss@example.test';

  it.each([
    [{ idToken: { email, email_verified: true } }, /^administrator$/],
    [{ idToken: { email, email_verified: false } }, /is not verified/],
    [{ idToken: { email } }, /ui\.signIn\.trustEmail/],
    // Okta's ID token has the address, and only its user info says that it is verified.
    [{ idToken: { email }, userInfo: { email, email_verified: true } }, /^administrator$/],
    [
      { idToken: { email }, userInfo: { email: 'eve@x.test', email_verified: true } },
      /not confirm/,
    ],
  ])('gives a role only if it is verified: %j', async (quirks, outcome) => {
    expect(await outcomeAt(await at(quirks, { claim: 'email' }))).toMatch(outcome);
  });
});

describe('the client secret', () => {
  it.each(['basic', 'post'] as const)(
    'reaches a provider that only takes %s',
    async (authentication) => {
      const signIn = await at({ authentication, idToken: ops });
      expect(await outcomeAt(signIn)).toBe('administrator');
      await expect(signIn.probe(redirectUri)).resolves.toMatchObject({
        redirectError: undefined,
      });
    },
  );

  it('is named in the remedy if it is wrong', async () => {
    expect(await outcomeAt(await at({}, { secret: 'wrong' }))).toContain('has not expired');
  });
});

describe('roles that are only in the access token', () => {
  const roles = { realm_access: { roles: ['ops'] } };
  const settings = { claim: 'realm_access.roles' };

  it('count', async () => {
    expect(await outcomeAt(await at({ accessToken: roles }, settings))).toBe('administrator');
  });

  it.each([{ iss: 'https://other.test' }, { sub: 'u2' }, { azp: 'other' }])(
    'do not count with %j',
    async (other) => {
      const signIn = await at({ accessToken: { ...roles, ...other } }, settings);
      expect(await outcomeAt(signIn)).toMatch(/is missing.*mapper/);
    },
  );

  it('do not override the ID token', async () => {
    const signIn = await at({ idToken: { groups: [] }, accessToken: ops });
    expect(await outcomeAt(signIn)).toContain('has no role');
  });
});

it('says what to change in Entra ID for somebody in more than 200 groups', async () => {
  const signIn = await at({ idToken: { _claim_names: { groups: 'src1' } } });
  expect(await outcomeAt(signIn)).toContain('Groups assigned to the application');
});

describe('scopes', () => {
  const scopeAt = async (signIn: SignIn): Promise<string | null> =>
    new URL((await signIn.begin(redirectUri)).url).searchParams.get('scope');

  it('include groups only if the claim may need them', async () => {
    expect(await scopeAt(await at({}))).toBe('openid profile email groups');
    expect(await scopeAt(await at({}, { claim: 'email' }))).toBe('openid profile email');
  });

  it('leave out those that only other clients have', async () => {
    const signIn = await at({ foreignScopes: ['groups'], idToken: ops });
    expect(await scopeAt(signIn)).toBe('openid profile email');
    expect(await outcomeAt(signIn)).toBe('administrator');
  });

  it('can be set, and are then checked', async () => {
    const signIn = await at({ foreignScopes: ['teams'] }, { scopes: ['teams'] });
    expect(await scopeAt(signIn)).toBe('openid teams');
    expect(await outcomeAt(signIn)).toContain('ui.signIn.scopes');
    await expect(signIn.probe(redirectUri)).rejects.toMatchObject({
      parameters: { error: 'invalid_scope' },
    });
  });
});

it('signs out with the ID token, which Okta requires', async () => {
  const signIn = await at({ idToken: ops });
  const url = await signIn.endUrl((await signInAt(signIn)).idToken);
  expect((await fetch(url ?? '')).status).toBe(200);
});

it.each([
  ['Keycloak and Okta', { status: 400 }, 'HTTP 400'],
  [
    'Entra ID',
    { status: 200, body: 'AADSTS50011: The redirect URI does not match' },
    'AADSTS50011',
  ],
  [
    'Google',
    { status: 302, location: `/error?authError=${btoa('\n\u0015redirect_uri_mismatch\u0012')}` },
    'redirect_uri_mismatch',
  ],
])('the check finds an unknown redirect URI at %s', async (_, errorPage, reason) => {
  const { redirectError } = await (await at({ errorPage })).probe('https://other.test/');
  expect(redirectError?.parameters).toMatchObject({ reason, redirectUri: 'https://other.test/' });
});

it.each([
  ['https://login.example.test/{tenantid}/v2.0', 'Directory (tenant) ID'],
  [
    'https://login.example.test/oauth2/default',
    'issuer to https://login.example.test/oauth2/default',
  ],
])('names the remedy if the provider calls itself %s', async (issuer, remedy) => {
  expect(await outcomeAt(await at({ metadata: { issuer } }))).toContain(remedy);
});

it('ends sessions whose values meant something else', async () => {
  const first = await at({ idToken: ops });
  const { groups, policyId } = await signInAt(first);
  const roleWith = (change: Partial<SignInSettings>, id: string | undefined) =>
    createSignIn({ ...base, issuer: first.issuer, ...change }, systemClock).roleOf(groups, id);
  expect(roleWith({}, policyId)).toBe('administrator');
  expect(roleWith({ claim: 'roles' }, policyId)).toBeUndefined();
  expect(roleWith({ issuer: 'https://other.test' }, policyId)).toBeUndefined();
  expect(roleWith({ domains: ['example.test'] }, policyId)).toBeUndefined();
  // Sessions of earlier versions.
  expect(roleWith({}, undefined)).toBe('administrator');
  expect(roleWith({ claim: 'email' }, undefined)).toBeUndefined();
});
