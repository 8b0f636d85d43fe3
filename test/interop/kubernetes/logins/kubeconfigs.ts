// Kubeconfigs as people and tools write them. Each names only servers of the test.

import { mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, dirname } from 'node:path';
import { stringify } from 'yaml';
import { startProxy } from '../../../../daemon/support/proxy/proxy.fixture.ts';
import type { Cluster } from './cluster.ts';

/** Returns the value of `KUBECONFIG`. */
export type Kubeconfig = (parts: KubeconfigParts) => string | Promise<string>;
export type KubeconfigParts = ReturnType<typeof partsOf>;

const token = 'syncer-admin';

/** The files lie beside the certificates. */
export function partsOf(at: Cluster) {
  const data = (name: string): string => btoa(at.read(name));
  const write = (content: string | Buffer, name = 'config'): string => {
    mkdirSync(dirname(at.path(name)), { recursive: true });
    writeFileSync(at.path(name), content, { mode: 0o700 });
    return at.path(name);
  };
  const config = (user: object = { token }, cluster: object = {}, context: object = {}) => {
    const usual = {
      server: `https://127.0.0.1:${at.ports.api}`,
      'certificate-authority-data': data('root.pem'),
    };
    return {
      apiVersion: 'v1',
      kind: 'Config',
      'current-context': 'lab',
      clusters: [{ name: 'lab', cluster: { ...usual, ...cluster } }],
      contexts: [{ name: 'lab', context: { cluster: 'lab', user: 'me', ...context } }],
      users: [{ name: 'me', user }],
    };
  };
  const yaml = (...given: Parameters<typeof config>): string =>
    stringify(config(...given), { lineWidth: 0 });
  const output = (status: object, version = 'v1'): string =>
    JSON.stringify({
      apiVersion: `client.authentication.k8s.io/${version}`,
      kind: 'ExecCredential',
      status,
    });
  return {
    ...at,
    data,
    write,
    config,
    yaml,
    output,
    file: (...given: Parameters<typeof config>): string => write(yaml(...given)),
    /** A user whose helper is this shell script. */
    exec(script: string, more: object = {}) {
      write(`#!/bin/sh\n${script}\n`, 'bin/helper');
      const apiVersion = 'client.authentication.k8s.io/v1';
      return { exec: { apiVersion, command: 'bin/helper', interactiveMode: 'Never', ...more } };
    },
    prints: (status: object, version?: string): string => `printf %s '${output(status, version)}'`,
    oidc: (more: object) => ({
      'auth-provider': {
        name: 'oidc',
        config: {
          'idp-issuer-url': at.issuer.url,
          'idp-certificate-authority-data': data('root.pem'),
          'client-id': 'kubernetes',
          'client-secret': 's:cret',
          ...more,
        },
      },
    }),
  };
}

const ca = 'certificate-authority-data';
const certificate = (name: string) => ({
  'client-certificate': `${name}.pem`,
  'client-key': `${name}.key`,
});
const behindProxy = (url: string) => ({ server: 'https://kube.test:6443', 'proxy-url': url });

const texts: Record<string, Kubeconfig> = {
  'a token': (p) => p.file(),
  'JSON with tabs': (p) => p.write(JSON.stringify(p.config(), undefined, '\t')),
  'a byte order mark and CRLF': (p) => p.write(`\uFEFF${p.yaml().replaceAll('\n', '\r\n')}`),
  'UTF-16': (p) => p.write(Buffer.from(`\uFEFF${p.yaml()}`, 'utf16le')),
  'two files that were concatenated': (p) => p.write(p.yaml({ token: 'syncer-none' }) + p.yaml()),
  'a second document': (p) => p.write(`---\n${p.yaml()}---\n${p.yaml({ token: 'syncer-none' })}`),
  'anchors and merge keys': (p) =>
    p.write(`x: &login { token: ${token} }\n${p.yaml().replace(`token: ${token}`, '<<: *login')}`),
  'bytes as Python writes them': (p) => p.write(p.yaml().replace(token, `!!binary ${btoa(token)}`)),
  'base64 in several lines': (p) =>
    p.file({ token }, { [ca]: p.data('root.pem').replaceAll(/.{64}/g, '$&\n') }),
  'empty and null fields': (p) =>
    p.file(
      {
        token,
        tokenFile: '',
        username: '',
        exec: null,
        'auth-provider': null,
        as: '',
        'as-groups': null,
      },
      { 'proxy-url': '', 'tls-server-name': null, 'certificate-authority': '', extensions: null },
      { namespace: '' },
    ),
  'empty entries and unknown keys': (p) => {
    const { users, ...rest } = p.config({ token, colour: 'red' }, { 'disable-compression': true });
    return p.write(
      stringify({
        ...rest,
        users: [null, ...users, { name: 'none', user: null }],
        preferences: {},
      }),
    );
  },
  'several files, each with its own relative paths': (p) => {
    const { clusters, contexts, users } = p.config(
      { 'client-certificate': '../../client.pem', 'client-key': '../../client.key' },
      { [ca]: '', 'certificate-authority': '../root.pem' },
    );
    return [
      p.write('', 'empty'),
      p.path('missing'),
      '',
      p.write(stringify({ users, 'current-context': '' }), 'a/b/users'),
      p.write(stringify({ clusters, contexts }), 'c/clusters'),
      p.file({ token }, { [ca]: p.data('stranger.pem') }),
    ].join(delimiter);
  },
};

const servers: Record<string, Kubeconfig> = {
  'an intermediate authority': (p) => p.file({ token }, { [ca]: p.data('middle.pem') }),
  "the server's own certificate as authority": (p) =>
    p.file({ token }, { [ca]: p.data('server.pem') }),
  'several authorities with comments': (p) =>
    p.file(
      { token },
      { [ca]: btoa(`# old\n${p.read('stranger.pem')}# new\n${p.read('root.pem')}`) },
    ),
  'a server key of 1,024 bits': (p) =>
    p.file({ token }, { [ca]: p.data('short.pem'), 'tls-server-name': 'short.test' }),
  'an IPv6 address as server name': (p) => p.file({ token }, { 'tls-server-name': '::1' }),
  'no check of the server': (p) =>
    p.write(
      p.yaml({ token }, { [ca]: '', 'insecure-skip-tls-verify': true }).replace(': true', ': yes'),
    ),
  'a scheme in capitals': (p) => p.file({ token }, { server: `HTTPS://127.0.0.1:${p.ports.api}/` }),
  'a server without a scheme': (p) =>
    p.file({ token: 'unused' }, { server: `127.0.0.1:${p.ports.plain}` }),
  'plain HTTP with a user that does not exist': (p) =>
    p.file({}, { server: `http://127.0.0.1:${p.ports.plain}` }, { user: 'gone' }),
  'plain HTTP with an old token': (p) =>
    p.file({ token: 'old' }, { server: `http://127.0.0.1:${p.ports.plain}` }),
  'plain HTTP with a helper that fails': (p) =>
    p.file(p.exec('exit 1'), { server: `http://127.0.0.1:${p.ports.plain}` }),
  'an HTTP proxy': async (p) => {
    const { address } = await startProxy();
    return p.file(
      { token },
      { server: `https://kube.test:${p.ports.api}`, 'proxy-url': `http://me:p%40ss@${address}` },
    );
  },
  "an HTTPS proxy with the cluster's authority": async (p) => {
    const { address } = await startProxy(p.tls);
    return p.file(
      { token },
      { server: `https://kube.test:${p.ports.api}`, 'proxy-url': `https://${address}` },
    );
  },
  'a SOCKS proxy with a password': (p) =>
    p.file({ token }, behindProxy(`socks5://me:p%40ss@127.0.0.1:${p.ports.socks}`)),
};

const users: Record<string, Kubeconfig> = {
  'a client certificate': (p) =>
    p.file({
      'client-certificate-data': p.data('client.pem'),
      'client-key-data': p.data('client.key'),
    }),
  'a client key of 1,024 bits': (p) => p.file(certificate('short-client')),
  'a certificate and its key in one file': (p) => {
    const both = p.write(p.read('client.key') + p.read('client.pem'), 'both.pem');
    return p.file({ 'client-certificate': both, 'client-key': both });
  },
  'a missing key without a certificate': (p) => p.file({ token, 'client-key': 'missing' }),
  'a token file before a token': (p) =>
    p.file({ token: 'syncer-none', tokenFile: p.write(`${token}\n`, 'token') }),
  'a token instead of a missing token file': (p) => p.file({ token, tokenFile: 'missing' }),
  'a password at a gateway with a path': (p) =>
    p.file(
      { username: 'admin', password: 'pass:word' },
      { server: `https://127.0.0.1:${p.ports.gateway}/clusters/one` },
    ),
  'a password in the address': (p) =>
    p.file(certificate('client'), {
      server: `https://admin:pass%3Aword@127.0.0.1:${p.ports.gateway}`,
    }),
  impersonation: (p) =>
    p.file({
      token,
      as: '张三',
      'as-uid': '42',
      'as-groups': ['ops', 'a, b', '运维'],
      'as-user-extra': { 'example.com/token': ['one', 'two'], 'a(b)%': ['c'] },
    }),
};

const helpers: Record<string, Kubeconfig> = {
  'a helper of v1 with null and empty fields': (p) =>
    p.file(
      p.exec(
        p.prints({
          token,
          expirationTimestamp: null,
          clientKeyData: '',
          clientCertificateData: '',
        }),
        { args: null, env: null },
      ),
    ),
  'a helper of v1beta1 with a certificate': (p) => {
    const status = {
      clientCertificateData: p.read('client.pem'),
      clientKeyData: p.read('client.key'),
    };
    const apiVersion = 'client.authentication.k8s.io/v1beta1';
    return p.file(p.exec(p.prints(status, 'v1beta1'), { apiVersion, interactiveMode: null }));
  },
  'a helper that reads its input and prints YAML': (p) =>
    p.file(
      p.exec(
        `cat; printf 'apiVersion: client.authentication.k8s.io/v1\\nkind: ExecCredential\\nstatus:\\n  token: ${token}'`,
        { interactiveMode: 'IfAvailable' },
      ),
    ),
  'a helper with empty arguments and a PATH of its own': (p) => {
    const args = ['-c', `[ "$#$EMPTY" = 2 ] && ${p.prints({ token })}`, 'sh', '', null];
    const env = [
      { name: 'PATH', value: '/nowhere' },
      { name: 'EMPTY', value: '' },
    ];
    return p.file(p.exec('', { command: 'sh', args, env }));
  },
  'a helper whose result has expired': (p) =>
    p.file(p.exec(p.prints({ token, expirationTimestamp: '2020-01-01T00:00:00+08:00' }))),
  'a token before a helper': (p) =>
    p.file({ token, ...p.exec(p.prints({ token: 'syncer-none' })) }),
  'a certificate before a helper': (p) => p.file({ ...certificate('client'), ...p.exec('exit 1') }),
  'a valid ID token': (p) => p.file(p.oidc({ 'id-token': p.issuer.idToken(3_600) })),
  'an expired ID token': (p) =>
    p.file(p.oidc({ 'id-token': p.issuer.idToken(-60), 'refresh-token': p.issuer.logIn().last })),
  'only a refresh token, of a client without a secret': (p) => {
    const more = {
      'idp-certificate-authority-data': '',
      'idp-certificate-authority': p.path('root.pem'),
    };
    const user = p.oidc({ ...more, 'client-secret': '', 'refresh-token': p.issuer.logIn().last });
    return p.write(JSON.stringify(p.config(user)));
  },
};

export const accepted = Object.entries({ ...texts, ...servers, ...users, ...helpers });

/** With the driver's message. */
export const refused: readonly (readonly [string, Kubeconfig, RegExp])[] = [
  [
    "a stranger's authority",
    (p) => p.file({ token }, { [ca]: p.data('stranger.pem') }),
    /TLS.*certificate/,
  ],
  [
    'another server name',
    (p) => p.file({ token }, { 'tls-server-name': 'other.test' }),
    /other.test/,
  ],
  [
    'another IPv6 address',
    (p) => p.file({ token }, { 'tls-server-name': '::2' }),
    /does not match/,
  ],
  ['a wrong token', (p) => p.file({ token: 'wrong' }), /Unauthorized/],
  ['a user that does not exist', (p) => p.file({ token }, {}, { user: 'mee' }), /no user 'mee'/],
  [
    'a TLS server without a scheme',
    (p) => p.file({ token }, { server: `127.0.0.1:${p.ports.api}` }),
    /HTTPS server/,
  ],
  ['the auth-provider gcp', (p) => p.file({ 'auth-provider': { name: 'gcp' } }), /only has 'oidc'/],
  [
    'a helper that is not installed',
    (p) => p.file(p.exec('', { command: './missing', installHint: 'get it' })),
    /ENOENT \(get it\)/,
  ],
  [
    'a helper that needs a terminal',
    (p) => p.file(p.exec('read -r code', { interactiveMode: 'Always' })),
    /needs a terminal/,
  ],
  [
    'an expired refresh token',
    (p) => p.file(p.oidc({ 'refresh-token': 'expired' })),
    /invalid_grant; log in again/,
  ],
];
