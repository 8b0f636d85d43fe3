// Finds what a Nacos holds beside the instances that the syncer reads: other namespaces, MCP servers and configuration.

import type { Tools } from '../../assemble.ts';
import type { OtherContent } from '../../driver.ts';
import { eachLimited } from '../../each-limited.ts';
import { contentAt, unlessDenied } from '../../other-content.ts';
import type { NacosApi } from './api.ts';
import { isCopy } from './codec.ts';
import type { NacosSettings } from './options.ts';
import type { ApiRequest, Configuration, PageQuery, ReadDialect } from './read-dialects.ts';
import { toolIn } from './tool-copies.ts';
import { mcpGroup, type Address, type NacosInstance, type Page } from './wire.ts';

const clientConcurrency = 4;
/** Each costs a request. With more, the namespaces are unknown. */
const maxOwnClients = 2_000;

interface Sources {
  readonly api: Pick<NacosApi, 'counts' | 'read' | 'withTypes'>;
  readonly settings: Pick<NacosSettings, 'namespace' | 'projects' | 'pageSize'>;
  readonly tools: Tools;
  /** The addresses of our copies. */
  readonly copies: readonly Address[];
  readonly signal: AbortSignal;
}

export async function otherContent(sources: Sources): Promise<readonly OtherContent[]> {
  const { api, settings, signal } = sources;
  // This call finds the version of the API for the others.
  unlessDenied(await api.counts(settings.projects[0] ?? 'default', { signal }), 'services');
  const own = settings.projects.map((each) => (each === 'default' ? settings.namespace : each));
  const listed = await api.read((dialect) => dialect.namespaces(), signal);
  // At a 2.x server, the id of `public` is an empty text.
  const created = unlessDenied(listed, 'namespaces')?.map(({ id }) => id || 'public');
  const used = await namespacesOfClients(sources);
  const found: OtherContent[] = [];
  if (created === undefined || used === undefined) {
    found.push({ kind: 'unreadable', name: 'namespaces' });
  }
  for (const namespace of new Set(['public', ...own, ...(created ?? []), ...(used ?? [])])) {
    found.push(
      ...(await instancesIn(sources, namespace, own.includes(namespace))),
      ...(await configurationIn(sources, namespace)),
    );
  }
  return found;
}

/** Applications can register in a namespace that nobody has created. Only the list of clients reveals it. */
async function namespacesOfClients(sources: Sources): Promise<ReadonlySet<string> | undefined> {
  const { api, copies, signal } = sources;
  const clients = unlessDenied(await api.read((dialect) => dialect.clients(), signal), 'clients');
  if (clients === undefined) return undefined;
  // Each address of a copy is a client, `ip:port#ephemeral`. An application with that address is the same client.
  const ours = new Set(copies.map(({ ip, port }) => `${ip}:${port}`));
  if (clients.filter((id) => ours.has(id.replace(/#\w+$/, ''))).length > maxOwnClients)
    return undefined;
  const lists: (readonly string[] | undefined)[] = [];
  await eachLimited(clients, clientConcurrency, async (id) => {
    const read = await api.read((dialect) => dialect.namespacesOf(id), signal);
    const hasLeft = !read.ok && read.error.kind === 'refused' && read.error.status === 404;
    if (!hasLeft) lists.push(unlessDenied(read, 'clients'));
  });
  return lists.includes(undefined) ? undefined : new Set(lists.flatMap((list) => list ?? []));
}

async function instancesIn(
  sources: Sources,
  namespace: string,
  isRead: boolean,
): Promise<readonly OtherContent[]> {
  // A persistent instance stays after its application has ended.
  const isLive = (each: NacosInstance): boolean =>
    (each.ephemeral || each.healthy) && !isCopy(each) && toolIn(each, sources.tools) === undefined;
  const isUsed = await hasAny(
    sources,
    namespace,
    (dialect, query) =>
      dialect.instances({ ...query, withMcp: true, ...(isRead && { name: '.', group: mcpGroup }) }),
    async (listed) => {
      if (isRead)
        return listed.some((each) => isLive(each) && each.group === mcpGroup && !each.ephemeral);
      const candidates = listed.filter(isLive);
      if (candidates.some(({ healthy }) => healthy)) return true;
      const typed = await sources.api.withTypes(candidates, sources.signal);
      return (typed.ok ? typed.value : candidates).some(isLive);
    },
  );
  const name = isRead && isUsed === true ? `${namespace}:${mcpGroup}` : namespace;
  return contentAt('instances', name, isUsed);
}

async function configurationIn(
  sources: Sources,
  namespace: string,
): Promise<readonly OtherContent[]> {
  const isUsed = await hasAny(
    sources,
    namespace,
    (dialect, query) => dialect.configurations(query),
    (listed) => !listed.every(isGenerated),
  );
  const name = isUsed === undefined ? `${namespace}:config` : namespace;
  return contentAt('configuration', name, isUsed);
}

/** Dubbo writes these again at any registry: mappings, an application's metadata by revision, and that of interfaces. */
function isGenerated({ group, dataId }: Configuration): boolean {
  return /^(mapping(-.+\..+)?|[\da-f]{32})$/i.test(group) || /:(provider|consumer):/.test(dataId);
}

/** Reads pages until one matches. Returns `undefined` if the account may not. */
async function hasAny<T>(
  { api, settings, signal }: Sources,
  namespace: string,
  request: (dialect: ReadDialect, query: PageQuery) => ApiRequest<Pick<Page<T>, 'pages' | 'items'>>,
  matches: (items: readonly T[]) => boolean | Promise<boolean>,
): Promise<boolean | undefined> {
  const all = { project: namespace, namespace, size: settings.pageSize, name: '', group: '' };
  for (let number = 1; ; number += 1) {
    const read = await api.read((dialect) => request(dialect, { ...all, number }), signal);
    const page = unlessDenied(read, `namespace ${namespace}`);
    if (page === undefined) return undefined;
    if (await matches(page.items)) return true;
    if (number >= page.pages) return false;
  }
}
