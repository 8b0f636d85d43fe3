// Chooses the cluster and the login from kubeconfig files like kubectl: several files together,
// contexts, and paths relative to a file.

import { existsSync } from 'node:fs';
import { delimiter, dirname, join, resolve } from 'node:path';
import { homeDirectory } from '../../../../proto/system/home-directory.ts';
import { isDeepStrictEqual } from 'node:util';
import { withScheme } from '../../../../proto/text/typed-text.ts';
import { nearest } from '../../../support/nearest.ts';
import {
  emptyUser,
  readKubeconfigFile,
  type Cluster,
  type KubeconfigFile,
  type User,
} from './kubeconfig-file.ts';
import { material, type Material } from './material.ts';

export type ExecHelper = NonNullable<User['exec']> & {
  /** The folder to which the path of the command is relative. */
  readonly folder: string;
};

/** A user of the auth-provider `oidc`. The tokens are read from the file, because kubectl renews them too. */
export interface OidcUser {
  readonly file: string;
  readonly name: string;
  readonly issuer: string | undefined;
  readonly clientId: string | undefined;
}

/** Who the syncer is at the cluster. All paths are absolute. */
export interface KubeUser {
  readonly cert?: Material | undefined;
  readonly key?: Material | undefined;
  readonly token?: Material | undefined;
  readonly basic?: string | undefined;
  readonly exec?: ExecHelper | undefined;
  readonly oidc?: OidcUser | undefined;
  /** The values of the `Impersonate-` headers. */
  readonly impersonation?: Readonly<Record<string, string[]>> | undefined;
}

/** How to connect to a cluster. */
export interface KubeContext {
  /** For people: the file and the context. */
  readonly source: string;
  readonly server: string;
  /** Further API servers of the same cluster, from `registry.addresses`. */
  readonly otherServers?: readonly string[];
  readonly namespace?: string | undefined;
  readonly ca?: Material | undefined;
  readonly insecure?: boolean | undefined;
  readonly serverName?: string | undefined;
  /** Without one, the system's proxy is the last resort. `false` rules out any proxy. */
  readonly proxy?: string | false | undefined;
  readonly user: KubeUser;
  /** Missing if the context is not from a kubeconfig. */
  readonly origin?: {
    readonly files: readonly string[];
    readonly name: string;
    /** Whether the settings name the context. */
    readonly isWanted: boolean;
    readonly cluster: Cluster;
  };
}

/** Returns the files that kubectl would read. */
export function defaultKubeconfigs(): readonly string[] {
  const named = (process.env.KUBECONFIG ?? '').split(delimiter).filter((file) => file !== '');
  return named.length > 0 ? named : [join(homeDirectory(), '.kube', 'config')];
}

/**
 * Returns the context with this name, or the current one. Throws an error that says what is wrong
 * and how to correct it.
 */
export function readKubeconfig(files: readonly string[], wanted: string | undefined): KubeContext {
  const config = merged(files);
  const { contexts, current } = config;
  const name = wanted ?? current ?? (contexts.length === 1 ? contexts[0]?.name : undefined);
  if (name === undefined) {
    throw new Error(`${files.join(', ')} has no current context: name one as 'context'`);
  }
  return contextIn(config, name, name === wanted);
}

/**
 * Returns the context with this server, so that we log in like kubectl. If there are several, the
 * wanted one has precedence, then the current one. Returns `undefined` if there is none.
 */
export function contextOf(
  server: string,
  files: readonly string[],
  wanted: string | undefined,
): KubeContext | undefined {
  const config = merged(files);
  const names = contextsAt(config, (cluster) => addressOf(cluster.server) === server);
  const name = [wanted, config.current, names[0]].find(
    (each) => each !== undefined && names.includes(each),
  );
  return name === undefined ? undefined : contextIn(config, name, name === wanted);
}

/**
 * Returns the context with the user that its files have now. The cluster never changes, and a user of
 * another cluster is never taken. `oc login` may write a new context and make it the current one. That
 * one is taken if ours is gone, or if it was refused and cannot renew itself.
 */
export function withCurrentUser(context: KubeContext, isRefused: boolean): KubeContext {
  const { origin } = context;
  if (origin === undefined) return context;
  const config = merged(origin.files.filter((file) => existsSync(file)));
  const names = contextsAt(config, (cluster) => isSameCluster(cluster, origin.cluster));
  const named = (name: string | undefined): KubeContext | undefined =>
    name === undefined || !names.includes(name)
      ? undefined
      : { ...context, user: contextIn(config, name, false).user, origin: { ...origin, name } };
  const own = named(origin.name);
  const isUseless =
    own === undefined ||
    (isRefused && isFixed(own.user) && isDeepStrictEqual(own.user, context.user));
  return (isUseless && !origin.isWanted ? named(config.current) : undefined) ?? own ?? context;
}

function isFixed({ exec, oidc, token, cert }: KubeUser): boolean {
  return (exec ?? oidc) === undefined && [token, cert].every((each) => !each || 'text' in each);
}

/** Tunnels and local clusters use one address for several clusters, so the authority counts too. */
function isSameCluster(left: Cluster, right: Cluster): boolean {
  const [one = '', other = ''] = [left, right].map((cluster) =>
    Buffer.from(cluster['certificate-authority-data'] ?? '', 'base64')
      .toString()
      .trim(),
  );
  const keys = ['proxy-url', 'tls-server-name', 'certificate-authority'] as const;
  return (
    addressOf(left.server) === addressOf(right.server) &&
    keys.every((key) => left[key] === right[key]) &&
    // While an authority is replaced, the kubeconfig has the old and the new one.
    (one.includes(other) || other.includes(one))
  );
}

type Merged = ReturnType<typeof merged>;

/** If two entries have the same name, the first one counts, as in kubectl. */
function merged(files: readonly string[]) {
  const read = files.map(readKubeconfigFile);
  const all = <Item>(itemsOf: (content: KubeconfigFile) => readonly Item[]) =>
    read.flatMap((content) => itemsOf(content).map((item) => ({ ...item, file: content.file })));
  return {
    files,
    current: read.map((content) => content['current-context']).find(Boolean),
    clusters: all(({ clusters }) => clusters),
    users: all(({ users }) => users),
    contexts: all(({ contexts }) => contexts),
  };
}

/** Returns names. Other contexts may be useless by now, which does not matter here. */
function contextsAt({ contexts, clusters }: Merged, isMeant: (cluster: Cluster) => boolean) {
  const clusterOf = (name: string): Cluster | undefined => {
    const found = contexts.find((each) => each.name === name);
    return clusters.find((each) => each.name === found?.context.cluster)?.cluster;
  };
  return contexts.flatMap(({ name }) => {
    const cluster = clusterOf(name);
    return cluster !== undefined && isMeant(cluster) ? [name] : [];
  });
}

function contextIn(config: Merged, name: string, isWanted: boolean): KubeContext {
  const { files, users } = config;
  const find = <Item extends { readonly name: string }>(
    wanted: string,
    items: readonly Item[],
    what: string,
  ): Item => {
    const found = items.find((item) => item.name === wanted);
    if (found !== undefined) return found;
    const names = items.map((item) => item.name);
    const near = nearest(wanted, names);
    const hint =
      near === undefined ? `there are: ${names.join(', ') || 'none'}` : `the nearest is '${near}'`;
    throw new Error(`${files.join(', ')} has no ${what} '${wanted}'; ${hint}`);
  };
  const { context } = find(name, config.contexts, 'context');
  const { cluster, file } = find(context.cluster, config.clusters, 'cluster');
  const server = addressOf(cluster.server);
  if (!URL.canParse(server) || !/^https?:/.test(server)) {
    throw new Error(
      `cluster '${context.cluster}': server '${cluster.server}' is no address like https://host:6443`,
    );
  }
  // Without TLS, as behind `kubectl proxy`, kubectl needs no login.
  const isSecure = server.startsWith('https:');
  const owner =
    isSecure && context.user !== ''
      ? find(context.user, users, 'user')
      : (users.find((each) => each.name === context.user) ?? { name: '', user: emptyUser, file });
  const provider = owner.user['auth-provider']?.name ?? 'oidc';
  if (isSecure && provider !== 'oidc') {
    throw new Error(
      `user '${owner.name}' logs in by auth-provider '${provider}', but kubectl only has 'oidc' ` +
        'since 1.26: use an exec helper or a token',
    );
  }
  return {
    source: `${files.join(', ')}, context ${name}`,
    server,
    namespace: context.namespace,
    ca: material(cluster, 'certificate-authority', dirname(file)),
    insecure: cluster['insecure-skip-tls-verify'],
    serverName: cluster['tls-server-name'],
    proxy: cluster['proxy-url'],
    user: {
      // A secret is only sent unencrypted if the address says so.
      ...(cluster.server.includes('://') ? loginOf(owner, new URL(cluster.server)) : {}),
      impersonation: impersonationOf(owner.user),
    },
    origin: { files, name, isWanted, cluster },
  };
}

/** kubectl speaks plain HTTP with a server without a scheme, even if it has an authority. */
function addressOf(server: string): string {
  const address = withScheme(server);
  // The address is shown to people, so it must not contain a password.
  return address
    .replace(/^(\w+:\/\/)(?:[^/]*@)?/, (_all, scheme: string) => scheme.toLowerCase())
    .replace(/\/+$/, '');
}

function loginOf({ name, user, file }: Merged['users'][number], server: URL): KubeUser {
  const folder = dirname(file);
  const cert = material(user, 'client-certificate', folder);
  const token = tokenOf(user, folder);
  const account =
    user.username === undefined
      ? server.username && decodeURIComponent(`${server.username}:${server.password}`)
      : `${user.username}:${user.password ?? ''}`;
  const basic = account === '' ? undefined : Buffer.from(account).toString('base64');
  const given = { cert, key: cert && material(user, 'client-key', folder), token, basic };
  const config = (token ?? basic) === undefined ? user['auth-provider']?.config : undefined;
  return {
    ...given,
    exec: user.exec && { ...user.exec, folder },
    oidc: config && { file, name, issuer: config['idp-issuer-url'], clientId: config['client-id'] },
  };
}

function impersonationOf(user: User): KubeUser['impersonation'] {
  if (user.as === undefined) return undefined;
  const extra = Object.entries(user['as-user-extra']).map(([key, values]): [string, string[]] => [
    `extra-${encodeURIComponent(key).replaceAll('(', '%28').replaceAll(')', '%29')}`,
    values,
  ]);
  const headers: [string, string[]][] = [
    ['user', [user.as]],
    ['uid', user['as-uid'] === undefined ? [] : [user['as-uid']]],
    ['group', user['as-groups']],
    ...extra,
  ];
  // The server reads UTF-8, and Node sends each character as one byte.
  const asBytes = (value: string): string => Buffer.from(value).toString('latin1');
  return Object.fromEntries(
    headers.map(([name, values]) => [`impersonate-${name}`, values.map(asBytes)]),
  );
}

function tokenOf({ token, tokenFile }: User, folder: string): Material | undefined {
  if (tokenFile !== undefined) return { file: resolve(folder, tokenFile), otherwise: token };
  return token === undefined ? undefined : { text: token };
}
