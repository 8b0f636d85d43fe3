// Decides who is let in, and with which role, from the claims of a sign-in provider. Pure.

import { roles, type Role } from '../../../proto/control/roles.ts';
import { SyncerError } from '../../../proto/errors.ts';

export type Claims = Readonly<Record<string, unknown>>;

export interface Policy {
  readonly issuer: string;
  /** The claim whose values give the role. */
  readonly claim: string;
  /** Values of that claim; `*` is everybody who can sign in. */
  readonly allowed: Readonly<Record<Role, readonly string[]>>;
  /** If there are any, only accounts of these domains are let in. */
  readonly domains?: readonly string[];
  /** An address counts as verified unless the provider says that it is not. */
  readonly trustEmail?: boolean;
}

export interface Admitted {
  readonly name: string;
  /** The values of the claim. */
  readonly groups: readonly string[];
  readonly role: Role;
  /** Why the role may be lower than the person expects. */
  readonly notice?: SyncerError;
}

const googleIssuer = /^https:\/\/accounts\.google\.com\/?$/;
/** Entra ID's tenant of all personal Microsoft accounts. */
const personalMicrosoftIssuer = /\/(consumers|9188040d-6c67-4c5b-b112-36a304b66dad)\//i;
/** Claims that often hold an e-mail address. */
const addressClaims = new Set(['email', 'preferred_username', 'upn']);
/** Claims that people can edit at many providers, or that pass on to somebody else. */
const mutableClaims = new Set([
  ...['name', 'given_name', 'family_name', 'nickname', 'phone_number'],
  ...['preferred_username', 'upn', 'unique_name'],
]);
const uuid = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;

/** `sources` are sets of claims about one person, the ID token first. Throws `sign-in.*`. */
export function admit(policy: Policy, sources: readonly Claims[]): Admitted {
  const { claim, domains = [] } = policy;
  const name = nameOf(sources);
  const domain = domainOf(policy, sources);
  if (domains.length > 0 && !domains.map(lowerCase).includes(domain)) {
    throw new SyncerError('sign-in.other-domain', { name, domain: domain || 'none' });
  }
  const values = valuesOf(policy, sources);
  const obstacle = findObstacle(policy, sources, name);
  const groups = obstacle === undefined ? values : [];
  const role = roleOf(policy, groups);
  if (role === undefined) {
    const shown = values.join(', ') || 'none';
    throw (
      obstacle ??
      refusedWildcard(policy) ??
      new SyncerError('sign-in.no-role', { name, claim, values: shown })
    );
  }
  const higher = roles.slice(roles.indexOf(role) + 1);
  const matters = obstacle !== undefined && higher.some((one) => policy.allowed[one].length > 0);
  return { name, groups, role, ...(matters ? { notice: obstacle } : {}) };
}

/** Whether more claims could change the decision. */
export function lacksClaims(policy: Policy, sources: readonly Claims[]): boolean {
  const { claim, domains = [] } = policy;
  const usesAddress = claim === 'email' || domains.length > 0;
  return (
    claimOf(policy, sources) === undefined ||
    (usesAddress && emailOf(sources).isVerified === undefined)
  );
}

/** Returns the highest role of these values of the claim, if any. */
export function roleOf(policy: Policy, values: readonly string[]): Role | undefined {
  const hasWildcard = refusedWildcard(policy) === undefined;
  return roles.findLast((role) =>
    policy.allowed[role].some((wanted) =>
      wanted === '*' ? hasWildcard : values.some((value) => matches(policy, wanted, value)),
    ),
  );
}

/** Returns what is unsafe about a policy, if anything. */
export function riskOf(policy: Policy): SyncerError | undefined {
  const { claim } = policy;
  return (
    refusedWildcard(policy) ??
    (mutableClaims.has(claim) ? new SyncerError('sign-in.mutable-claim', { claim }) : undefined)
  );
}

export function isGoogle(issuer: string): boolean {
  return googleIssuer.test(issuer);
}

/** Where anybody can create an account, `*` would be the whole world. */
function refusedWildcard({ issuer, allowed, domains = [] }: Policy): SyncerError | undefined {
  const isPublic = isGoogle(issuer) || personalMicrosoftIssuer.test(issuer);
  return isPublic && domains.length === 0 && roles.some((role) => allowed[role].includes('*'))
    ? new SyncerError('sign-in.public-provider', { issuer })
    : undefined;
}

function matches({ claim, issuer }: Policy, wanted: string, value: string): boolean {
  if (wanted === value) return true;
  // Keycloak sends paths. A bare name is a top-level group, never a subgroup of that name.
  if (issuer.includes('/realms/') && value === `/${wanted}`) return true;
  const ignoresCase =
    claim === 'hd' || uuid.test(value) || (addressClaims.has(claim) && value.includes('@'));
  return ignoresCase && lowerCase(wanted) === lowerCase(value);
}

/** Returns why the values of the claim cannot be used, if so. */
function findObstacle(
  policy: Policy,
  sources: readonly Claims[],
  name: string,
): SyncerError | undefined {
  const { claim } = policy;
  const value = claimOf(policy, sources);
  if (value === undefined) {
    // Above 200 groups, Entra ID only says where they can be looked up.
    const isOverage =
      firstOf(`_claim_names.${claim}`, sources) !== undefined ||
      (claim === 'groups' && flagOf(firstOf('hasgroups', sources)) === true);
    return isOverage ? new SyncerError('sign-in.too-many-groups', { name, claim }) : undefined;
  }
  const isUnverified =
    claim === 'email'
      ? trustedEmailOf(policy, sources) === undefined
      : addressClaims.has(claim) && isUnverifiedEmail(value, sources);
  if (!isUnverified) return undefined;
  return new SyncerError('sign-in.unverified-email', {
    email: valuesOf(policy, sources).join(', '),
    verified: emailOf(sources).isVerified === false ? 'no' : 'unknown',
  });
}

/** Returns the address, and what a source with that same address says about it. */
function emailOf(sources: readonly Claims[]): {
  readonly email: string | undefined;
  readonly isVerified: boolean | undefined;
} {
  const email = textOf(firstOf('email', sources));
  const flags = sources
    .filter((source) => email !== undefined && source.email === email)
    // Entra ID has no `email_verified`. Its optional `xms_edov` says that the owner of the domain is verified.
    .flatMap((source) => [flagOf(source.email_verified), flagOf(source.xms_edov)])
    .filter((flag) => flag !== undefined);
  return { email, isVerified: flags.length === 0 ? undefined : !flags.includes(false) };
}

function trustedEmailOf(policy: Policy, sources: readonly Claims[]): string | undefined {
  const { email = '', isVerified } = emailOf(sources);
  // A personal Google account stays verified after its owner has lost the company's mailbox.
  const mayBeOutdated =
    isGoogle(policy.issuer) &&
    firstOf('hd', sources) === undefined &&
    !/@(gmail|googlemail)\.com$/i.test(email);
  const isTrusted =
    policy.trustEmail === true ? isVerified !== false : isVerified === true && !mayBeOutdated;
  return isTrusted && email !== '' ? email : undefined;
}

/** Keycloak can use the address as the user name, verified or not. */
function isUnverifiedEmail(value: unknown, sources: readonly Claims[]): boolean {
  const { email = '', isVerified } = emailOf(sources);
  return isVerified === false && lowerCase(textOf(value) ?? '') === lowerCase(email);
}

/** Returns the domain that the account belongs to, or an empty text. */
function domainOf(policy: Policy, sources: readonly Claims[]): string {
  const domain = isGoogle(policy.issuer)
    ? textOf(firstOf('hd', sources))
    : /@([^@]+)$/.exec(trustedEmailOf(policy, sources) ?? '')?.[1];
  return lowerCase(domain ?? '');
}

/** An unverified address may belong to somebody else, so it never names a person by itself. */
function nameOf(sources: readonly Claims[]): string {
  const { email, isVerified } = emailOf(sources);
  if (email !== undefined && isVerified !== false) return email;
  const subject = textOf(firstOf('sub', sources)) ?? '';
  const user = textOf(firstOf('preferred_username', sources)) ?? subject;
  return isUnverifiedEmail(user, sources) ? `${user} (${subject})` : user;
}

/** A claim is one value, or a list of them. */
function valuesOf(policy: Policy, sources: readonly Claims[]): readonly string[] {
  return [claimOf(policy, sources)]
    .flat()
    .filter((value) => ['string', 'number', 'boolean'].includes(typeof value))
    .map(String);
}

/** Returns the claim that gives the role, from the first source that has it. */
function claimOf({ claim }: Policy, sources: readonly Claims[]): unknown {
  return firstOf(claim, sources);
}

/** Returns a claim, by its name or its path (`realm_access.roles`), from the first source that has it. */
function firstOf(claim: string, sources: readonly Claims[]): unknown {
  return sources.map((source) => at(source, claim)).find((value) => value !== undefined);
}

/** Names may contain dots themselves, as the client id in `resource_access.ops.example.com.roles` does. */
function at(value: unknown, path: string): unknown {
  if (typeof value !== 'object' || value === null) return undefined;
  if (Object.hasOwn(value, path)) return (value as Claims)[path] ?? undefined;
  return Object.entries(value)
    .filter(([name]) => path.startsWith(`${name}.`))
    .map(([name, inner]) => at(inner, path.slice(name.length + 1)))
    .find((found) => found !== undefined);
}

/** Some providers send booleans as text. Whatever is not clearly true is false. */
function flagOf(value: unknown): boolean | undefined {
  if (value === undefined || value === null) return undefined;
  return value === true || value === 1 || /^(true|1)$/i.test(textOf(value) ?? '');
}

function textOf(value: unknown): string | undefined {
  return typeof value === 'string' && value !== '' ? value : undefined;
}

/** Only ASCII: `toLowerCase` would turn the Kelvin sign into a k, and so one address into another. */
function lowerCase(text: string): string {
  return text.replaceAll(/[A-Z]/g, (letter) => letter.toLowerCase());
}
