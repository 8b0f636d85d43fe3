// Dubbo's consumers at interface level: ephemeral nodes in `/dubbo/<interface>/consumers`. Other layouts record none.

import type { Service } from '../../../model/service.ts';
import { interfaceIn } from '../../codec/dubbo/metadata.ts';
import type { Consumer } from '../../driver.ts';
import { errors, ZooKeeperError } from './client/protocol.ts';
import type { Context } from './context.ts';
import { tryRead } from './failures.ts';

export async function readConsumers(
  context: Pick<Context, 'client' | 'index' | 'roots' | 'permissionsHelp'>,
  { serviceId }: Service,
  signal: AbortSignal,
): Promise<readonly Consumer[] | undefined> {
  // Only the providers tell the interface if the service comes from another kind of registry.
  const [provider] = context.index.instancesOf(serviceId);
  const name = provider && interfaceIn(provider.properties);
  if (provider === undefined || name === undefined) return undefined;
  const { version = '', group = '' } = provider.properties;
  const folder = `${context.roots.dubbo}/${encodeURIComponent(name)}/consumers`;
  const read = await tryRead(context, signal, () =>
    context.client.children(folder).catch((error: unknown) => {
      if (error instanceof ZooKeeperError && error.code === errors.noNode) return [];
      throw error;
    }),
  );
  if (!read.ok) return undefined;
  return read.value.flatMap((node) => {
    // The name of a node is an encoded URL. Decoding it as a form value tolerates stray `%` signs.
    const url = URL.parse(new URLSearchParams(`url=${node}`).get('url') ?? '');
    if (url === null) return [];
    const asksFor = (key: string, value: string): boolean =>
      (url.searchParams.get(key) ?? '').split(',').some((each) => each === value || each === '*');
    if (!asksFor('version', version) || !asksFor('group', group)) return [];
    return [{ name: url.searchParams.get('application') ?? url.hostname }];
  });
}
