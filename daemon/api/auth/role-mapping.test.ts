import { expect, it } from 'vitest';
import type { SyncerError } from '../../../proto/errors.ts';
import { admit, riskOf, type Claims, type Policy } from './role-mapping.ts';

const email = 'kim@example.test';
const groupId = '0a1b2c3d-0000-4000-8000-00000000abcd';
const allowed = { administrator: [email, 'ops', groupId], operator: [], viewer: [] };
const policy: Policy = { issuer: 'https://login.example.test', claim: 'email', allowed };
const everybody = { allowed: { ...allowed, viewer: ['*'] } };
const google = { issuer: 'https://accounts.google.com' };
const keycloak = { issuer: 'https://login.example.test/realms/ops', claim: 'groups' };
const company = { ...everybody, domains: ['example.test'] };
const verified = (address: string): Claims => ({ email: address, email_verified: true });

function outcomeOf(change: Partial<Policy>, claims: Claims): string {
  try {
    const { role, notice } = admit({ ...policy, ...change }, [{ sub: 'u1', ...claims }]);
    return notice === undefined ? role : `${role}, ${notice.code}`;
  } catch (error) {
    return (error as SyncerError).code;
  }
}

it.each<[Partial<Policy>, Claims, string]>([
  [{}, { email, email_verified: 'true' }, 'administrator'],
  [{}, { email, email_verified: 'false' }, 'sign-in.unverified-email'],
  [{}, { email, email_verified: 0 }, 'sign-in.unverified-email'],
  [{}, { email, email_verified: null }, 'sign-in.unverified-email'],
  [{}, { email: [email], email_verified: false }, 'sign-in.unverified-email'],
  [{}, { email, xms_edov: true }, 'administrator'],
  [{ trustEmail: true }, { email }, 'administrator'],
  [{ trustEmail: true }, { email, email_verified: false }, 'sign-in.unverified-email'],
  [{ trustEmail: true }, { email, xms_edov: false }, 'sign-in.unverified-email'],
  [everybody, { email, email_verified: false }, 'viewer, sign-in.unverified-email'],
  [{}, verified('Kim@Example.TEST'), 'administrator'],
  [{}, verified('\u212Aim@example.test'), 'sign-in.no-role'],
  [
    { claim: 'preferred_username' },
    { preferred_username: email, email, email_verified: false },
    'sign-in.unverified-email',
  ],
])('addresses: %j, %j', (change, claims, outcome) => {
  expect(outcomeOf(change, claims)).toBe(outcome);
});

it.each<[Partial<Policy>, Claims, string]>([
  [google, { ...verified(email), hd: 'example.test' }, 'administrator'],
  [google, verified(email), 'sign-in.unverified-email'],
  [
    { ...google, ...everybody, trustEmail: true },
    verified('eve@gmail.com'),
    'sign-in.public-provider',
  ],
  [{ ...google, ...everybody }, verified('eve@gmail.com'), 'sign-in.public-provider'],
  [{ ...google, ...company }, { ...verified('li@example.test'), hd: 'example.test' }, 'viewer'],
  [{ ...google, ...company }, verified('li@example.test'), 'sign-in.other-domain'],
  [company, verified('li@EXAMPLE.test'), 'viewer'],
  [company, verified('li@example.test@evil.test'), 'sign-in.other-domain'],
  [company, { email: 'li@example.test', hd: 'example.test' }, 'sign-in.other-domain'],
])('domains: %j, %j', (change, claims, outcome) => {
  expect(outcomeOf(change, claims)).toBe(outcome);
});

it.each<[Partial<Policy>, Claims, string]>([
  [keycloak, { groups: ['/ops'] }, 'administrator'],
  [keycloak, { groups: ['/guests/ops', '/ops/guests', 'OPS'] }, 'sign-in.no-role'],
  [{ claim: 'groups' }, { groups: ['/ops'] }, 'sign-in.no-role'],
  [{ claim: 'groups' }, { groups: [groupId.toUpperCase()] }, 'administrator'],
  [{ claim: 'groups' }, { hasgroups: true }, 'sign-in.too-many-groups'],
  [
    { claim: 'groups', ...everybody },
    { _claim_names: { groups: 'src1' } },
    'viewer, sign-in.too-many-groups',
  ],
  [{ claim: 'roles' }, { roles: ['ops'], _claim_names: { groups: 'src1' } }, 'administrator'],
  [
    { claim: 'resource_access.a.b.roles' },
    { resource_access: { 'a.b': { roles: ['ops'] } } },
    'administrator',
  ],
])('groups and roles: %j, %j', (change, claims, outcome) => {
  expect(outcomeOf(change, claims)).toBe(outcome);
});

it('never names a person by an unverified address alone', () => {
  const nameWith = (claims: Claims): string =>
    admit({ ...policy, ...everybody }, [{ sub: 'u1', email, email_verified: 'false', ...claims }])
      .name;
  expect(nameWith({ preferred_username: 'eve' })).toBe('eve');
  expect(nameWith({ preferred_username: email })).toBe(`${email} (u1)`);
});

it('knows unsafe settings', () => {
  expect(riskOf(policy)).toBeUndefined();
  expect(riskOf({ ...policy, claim: 'preferred_username' })?.code).toBe('sign-in.mutable-claim');
  expect(riskOf({ ...policy, ...google, ...everybody })?.code).toBe('sign-in.public-provider');
});
