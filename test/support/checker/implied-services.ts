// Derives services from instances, for registries that do not store services. Shares no code with the product.

import {
  commonContent,
  idText,
  jsonIn,
  keyText,
  saidVersion,
  type ServiceKeyParts,
} from './common-words.ts';
import type { FoundService } from './read-registry.ts';

type Texts = Readonly<Record<string, string>>;

/** What an instance says about its service. */
export interface SaidService {
  readonly serviceId: string;
  readonly key: ServiceKeyParts;
  /** The description that copies carry, as JSON. */
  readonly content: string | undefined;
  readonly originCluster: string | undefined;
}

const noContent = commonContent({});
let parsed = {
  text: undefined as string | undefined,
  content: jsonIn(undefined),
  common: noContent,
};

/** Remembers the last description, because all instances of a service repeat it. */
function parse(text: string | undefined): typeof parsed {
  if (text === parsed.text) return parsed;
  const content = jsonIn(text);
  return (parsed = { text, content, common: commonContent(content) });
}

/** Returns the service as one of its instances describes it. */
export function impliedService({
  serviceId,
  key,
  content: text,
  originCluster: origin,
}: SaidService): FoundService {
  const { content, common } = parse(text);
  return {
    serviceId,
    key: keyText(key),
    content: undefined,
    common,
    properties: {
      ...content.properties,
      ...(origin === undefined ? {} : { 'syncer-origin-cluster': content.from ?? origin }),
    },
  };
}

/**
 * Returns the service that an instance of `name` describes with its keys `syncer-*`. `usualName` is used if they
 * contain no name. `content` is the description of the service that copies carry.
 */
export function serviceSaidBy(
  metadata: Texts,
  { name, usualName, content }: { name: string; usualName: string; content: string | undefined },
): FoundService {
  const key = {
    app: metadata['syncer-app'] ?? 'default',
    name: metadata['syncer-service'] ?? usualName,
    version: metadata['syncer-version'] ?? saidVersion(metadata),
    environment: metadata['syncer-environment'] ?? '',
  };
  const serviceId = idText(name, [
    key.app === 'default' ? '' : key.app,
    key.name === usualName ? '' : key.name,
    key.version === '0.0.1' ? '' : key.version,
    key.environment,
  ]);
  const originCluster = metadata['syncer-origin-cluster'];
  return impliedService({ serviceId, key, content, originCluster });
}

/** Adds the service of an instance. The first instance with more than the key of the service wins. */
export function addService(services: Map<string, FoundService>, service: FoundService): void {
  const before = services.get(service.serviceId);
  if (before === undefined || before.common === noContent) {
    services.set(service.serviceId, service);
  }
}
