// What another sync tool was set up to do, in the terms of this syncer. Each tool's reader returns one `Setup`.

import type { MessageKey, MessageParameters } from '../../proto/text/translate.ts';
import type { ServiceMatch, ServiceRename } from '../model/rules.ts';
import type { StringMap } from '../model/service.ts';
import type { DriverName } from '../registry/driver-names.ts';

export type Tool = 'nacos-sync' | 'polaris-sync' | 'consul-k8s';

export interface Credentials {
  readonly account?: string;
  readonly password?: string;
  readonly token?: string;
}

/** One registry, or one namespace of a Nacos. */
export interface Site {
  readonly name: string;
  readonly kind: DriverName;
  /** Empty if the driver finds the registry itself. */
  readonly addresses: readonly string[];
  readonly credentials: Credentials;
  readonly options: Readonly<Record<string, string | boolean | readonly string[]>>;
  /** The old tool accepted any certificate of this registry. */
  readonly unverified?: boolean;
  /** The name that the registry's certificate must be for, instead of the host of its address. */
  readonly serverName?: string | undefined;
}

/** Services that are copied from one site to another. */
export interface Transfer {
  readonly from: Site;
  readonly to: Site;
  /** What the old tool calls these services. */
  readonly label: string;
  /** Whole services, by their names at `from`. A missing field means all. */
  readonly match: Pick<ServiceMatch, 'app' | 'service'>;
  /** Apps that are left out although they match. */
  readonly exceptApps?: readonly string[];
  /** Patterns for the properties of instances, if only some instances are copied. */
  readonly only?: StringMap;
  readonly rename?: Pick<ServiceRename, 'app' | 'service'>;
  /** Services that `rename` does not apply to. */
  readonly keepsName?: ServiceMatch;
  /** The old tool has this task, but never carried it out. Its export rule is written as a comment. */
  readonly inactive?: boolean;
}

type CodeOf<Key, Area extends string> = Key extends `cli.import.${Area}.${infer Code}`
  ? Code
  : never;

/** Something without a counterpart here, or something that a person must do before the start. */
export type Note = {
  /** The task, registry or key that it is about. Never a secret. */
  readonly subject: string;
  readonly parameters?: MessageParameters;
} & (
  | { readonly kind: 'differs'; readonly code: CodeOf<MessageKey, 'differs'> }
  | { readonly kind: 'todo'; readonly code: CodeOf<MessageKey, 'todo'> }
);

export interface Setup {
  readonly tool: Tool;
  readonly sites: readonly Site[];
  readonly transfers: readonly Transfer[];
  readonly notes: readonly Note[];
}

export interface ImportOptions {
  /** Whether paused and disabled tasks count as running. */
  readonly paused: boolean;
  /** Which database of a dump to read, if it has several of nacos-sync. */
  readonly database?: string | undefined;
}

export function differs(
  code: CodeOf<MessageKey, 'differs'>,
  subject: string,
  parameters: MessageParameters = {},
): Note {
  return { kind: 'differs', code, subject, parameters };
}

/** `site` is the name of the site whose file needs the change. */
export function todo(
  code: CodeOf<MessageKey, 'todo'>,
  site: string,
  parameters: MessageParameters = {},
): Note {
  return { kind: 'todo', code, subject: site, parameters };
}

export function keyOfNote(note: Note): MessageKey {
  return note.kind === 'todo' ? `cli.import.todo.${note.code}` : `cli.import.differs.${note.code}`;
}
