// The settings that all kinds of registry share: addresses, credentials and TLS.

import * as z from 'zod';

/** Ways to log in: `registry.credentials.account` with `.password`, `.token`, or a file with a token. */
export type Login = 'account' | 'token' | 'token-file';

const text = z.string();

/** The credentials of each way to log in. */
const credentials = {
  account: z.strictObject({ name: text, password: text }),
  token: z.strictObject({ token: text.min(1) }),
  'token-file': z.strictObject({ tokenFile: text.min(1) }),
} as const satisfies Readonly<Record<Login, z.ZodType>>;

type CredentialsOf<Way extends Login> = z.output<(typeof credentials)[Way]>;

const accessShape = {
  /** As the configuration has them; the first that answers is used. */
  addresses: z.array(text).min(1),
  /** The site's own name. */
  cluster: text.min(1).prefault('default'),
  tenants: z.array(z.strictObject({ domain: text, projects: z.array(text) })).exactOptional(),
  /** PEM texts, not paths. */
  tls: z
    .strictObject({
      ca: text.exactOptional(),
      /** Client certificate and key, where the server asks for them. */
      cert: text.exactOptional(),
      key: text.exactOptional(),
      passphrase: text.exactOptional(),
      /** The name that the server's certificate must have, instead of the host. */
      serverName: text.exactOptional(),
      /** Accepts any certificate of the server. For tests only: it allows a man in the middle. */
      insecure: z.boolean().exactOptional(),
    })
    .exactOptional(),
  /** The shortest time between two polls. */
  pollMinMs: z.number().positive().prefault(200),
  /** The largest share of the registry's time that reading may take, also in bursts. */
  maxReadShare: z.number().positive().max(1).exactOptional(),
} as const;

type Shared = z.output<z.ZodObject<typeof accessShape>>;

export type RegistryAccess<Way extends Login = Login> = Readonly<Omit<Shared, 'addresses'>> & {
  readonly addresses: readonly string[];
  readonly credentials?: CredentialsOf<Way>;
};

/** Returns the schemas of the shared settings. */
export function shapeOfAccess(login: readonly Login[] = ['account', 'token']) {
  return { ...accessShape, credentials: shapeOfCredentials(login).exactOptional() };
}

export function shapeOfCredentials(login: readonly Login[]): z.ZodType {
  const ways = login.map((way) => credentials[way]);
  return ways.length === 1 && ways[0] !== undefined ? ways[0] : z.union(ways);
}
