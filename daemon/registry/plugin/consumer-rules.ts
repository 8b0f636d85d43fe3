// What consumers get at the registry of an external driver. The rules are data, like those of content-rules.ts.

import type { ConsumerView, Defect } from '../../model/consumer-view.ts';
import { because } from '../../model/reason.ts';
import type { Instance, Service } from '../../model/service.ts';
import {
  droppedMetadata,
  httpTargetAt,
  qualifiedName,
  targetOf,
  viewOf,
} from '../codec/consumer-view.ts';
import { dialOf } from '../codec/endpoints.ts';
import { defaultKey } from '../codec/service-ids.ts';
import { applyContentRules, type ContentRules } from './content-rules.ts';

export const nameScopes = ['domain', 'project', 'environment', 'app'] as const;

/** An empty object means that consumers ask for the whole key of a service, and get all endpoints with their schemes. */
export interface ConsumerRules {
  /** `host-and-port`: consumers get only the address that `dialOf` returns, and assume HTTP. */
  readonly address?: 'endpoints' | 'host-and-port' | undefined;
  /** The parts of a key that consumers name besides the name of the service. The default is all of them. */
  readonly scopes?: readonly (typeof nameScopes)[number][] | undefined;
  /** Whoever asks for `Orders` also gets `orders`. */
  readonly ignoresCase?: boolean | undefined;
  /** The characters that a name may have besides ASCII letters and digits. The default is any. */
  readonly nameCharacters?: string | undefined;
  readonly maxNameLength?: number | undefined;
}

/** Returns the `consumerView` of a driver with these rules. */
export function viewByRules(
  content: ContentRules,
  rules: ConsumerRules = {},
): (copy: Instance, service: Service) => ConsumerView {
  const { address, scopes = nameScopes, ignoresCase = false } = rules;
  return (copy, service) => {
    const key = {
      ...defaultKey,
      name: service.name,
      ...Object.fromEntries(scopes.map((scope) => [scope, service[scope]])),
    };
    const name = ignoresCase ? qualifiedName(key).toLowerCase() : qualifiedName(key);
    const target =
      address === 'host-and-port' ? httpTargetAt(dialOf(copy.endpoints)) : targetOf(copy.endpoints);
    const dropped = droppedMetadata(copy.properties, applyContentRules(copy, content).properties);
    return viewOf(copy, { name, target }, nameDefect(service.name, rules), dropped);
  };
}

function nameDefect(name: string, rules: ConsumerRules): Defect | undefined {
  const { nameCharacters, maxNameLength: length = Infinity } = rules;
  if (name.length > length) {
    return { effect: 'unusable', reason: because('view-name-too-long', { name, length }) };
  }
  if (nameCharacters === undefined) return undefined;
  const character = name.match(/[^a-zA-Z\d]/gu)?.find((each) => !nameCharacters.includes(each));
  if (character === undefined) return undefined;
  return { effect: 'unusable', reason: because('view-name-character', { name, character }) };
}
