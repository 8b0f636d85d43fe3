// Finds the cluster and the login of the syncer there: from a kubeconfig, an address, or the
// service account of the pod.

import { existsSync, readFileSync } from 'node:fs';
import { errorMessage } from '../../../../proto/error-message.ts';
import { bracketed } from '../../../support/address.ts';
import type { RegistryAccess } from '../../access.ts';
import { InvalidSettingError } from '../../invalid-setting.ts';
import { environmentProxy } from '../../../../proto/proxy/variables.ts';
import { contextOf, readKubeconfig, defaultKubeconfigs, type KubeContext } from './kubeconfig.ts';
import type { Material } from './material.ts';

/**
 * The address of the API server for every pod. If no other address is configured, the kubeconfig or
 * the pod determines the real one.
 */
export const defaultAddress = 'https://kubernetes.default.svc';
/** The folder with the service account of a pod. */
const account = '/var/run/secrets/kubernetes.io/serviceaccount';
const podSource = 'the service account of this pod';

/**
 * Returns how to connect to the cluster: with the given file, the given address, the service
 * account of the pod, or the files of kubectl, in this order. If `KUBECONFIG` names files that exist,
 * they have precedence over the service account.
 */
export function findContext(
  file: string | undefined,
  context: string | undefined,
  registry: RegistryAccess,
): KubeContext {
  const serverName = registry.tls?.serverName;
  const found = {
    ...foundContext(file, context, registry),
    ...(serverName !== undefined && { serverName }),
  };
  // A pod needs no proxy to reach the API server of its own cluster.
  if (found.source === podSource) return { ...found, proxy: false };
  const { proxy = '', server } = found;
  return { ...found, proxy: proxy === '' ? environmentProxy(server, process.env) : proxy };
}

function foundContext(
  file: string | undefined,
  context: string | undefined,
  registry: RegistryAccess,
): KubeContext {
  try {
    if (file !== undefined) return readKubeconfig([file], context);
    const files = defaultKubeconfigs().filter((each) => existsSync(each));
    const [address = defaultAddress, ...others] = registry.addresses;
    if (address !== defaultAddress) {
      const given = atAddress(address, registry);
      const isOpen = given.user.token === undefined && given.user.cert === undefined;
      const found = (isOpen ? contextOf(given.server, files, context) : undefined) ?? given;
      const otherServers = others.map((each) => atAddress(each, registry).server);
      return others.length === 0 ? found : { ...found, otherServers };
    }
    const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port = '443' } = process.env;
    const isPod = host !== undefined && existsSync(`${account}/token`);
    const isNamed = process.env.KUBECONFIG !== undefined && files.length > 0;
    if (isPod && !isNamed) return ownPod(host, port);
    if (files.length > 0) return readKubeconfig(files, context);
  } catch (error) {
    const reason = errorMessage(error);
    throw new InvalidSettingError('kubeconfig', reason, { is: 'usable', reason });
  }
  throw new Error(
    `kubeconfig: there is no way into a cluster: this is no pod with a service account, and ` +
      `${defaultKubeconfigs().join(', ')} is not there; name the file of your cluster`,
  );
}

/**
 * Returns the context for an address, with the values of `registry.credentials` and `registry.tls`.
 */
function atAddress(address: string, { credentials, tls = {} }: RegistryAccess): KubeContext {
  if (!URL.canParse(address) || !/^https?:/.test(address)) {
    throw new Error(`'${address}' is no address; write it as https://host:6443`);
  }
  const { token, tokenFile } = (credentials ?? {}) as { token?: string; tokenFile?: string };
  const textOf = (text: string | undefined): Material | undefined =>
    text === undefined ? undefined : { text };
  return {
    source: 'registry.credentials',
    server: address.replace(/\/+$/, ''),
    ca: textOf(tls.ca),
    insecure: tls.insecure,
    user: {
      cert: textOf(tls.cert),
      key: textOf(tls.key),
      token: tokenFile === undefined ? textOf(token) : { file: tokenFile },
    },
  };
}

function ownPod(host: string, port: string): KubeContext {
  const address = bracketed(host);
  return {
    source: podSource,
    server: `https://${address}:${port}`,
    namespace: readFileSync(`${account}/namespace`, 'utf8').trim(),
    ca: { file: `${account}/ca.crt` },
    user: { token: { file: `${account}/token` } },
  };
}
