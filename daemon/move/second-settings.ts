// The settings of the second daemon: its own name, registry and ports, and the pool and the rules of the first.

import { isDeepStrictEqual } from 'node:util';
import type { ConfigInput } from '../config/input.ts';
import { editedText } from '../config/live/edit.ts';
import { ConfigFile } from '../config/live/file.ts';
import type { ConfigEdit, ConfigView } from '../config/live/types.ts';
import { readConfigText } from '../../proto/system/read-config-text.ts';
import { isOfRules } from '../config/rule-values.ts';
import type { Config } from '../config/schema.ts';
import type { HostPort } from '../config/values.ts';
import { maxPredecessors } from '../model/succession.ts';
import { hostPort } from '../support/address.ts';
import { isOwnAddress } from '../support/host-addresses.ts';
import { tryListening } from '../support/listen.ts';
import { configOf, loadChecked } from '../app/load-checked.ts';
import { readMoveRecord, secondDirectory, secondSettingsFile, updateMoveRecord } from './record.ts';

/** The rules are among them, so that a service that other sites must not see stays hidden when it has moved. */
const inheritedKey = /^(?:(?:rules|guard|calls|reach|peers|canary|tls|log)\.|gossip\.profile$)/;
/** The ports of the second daemon are the first free pair at a multiple of this above those of the first. */
const portStep = 10;
const portAttempts = 100;

export interface FirstDaemon {
  readonly config: Config;
  /** With the rules in force. */
  readonly values: ConfigView['values'];
  /** Where it really listens, with port 0 if the system chooses. */
  readonly gossip: HostPort;
  readonly rpc: HostPort;
}

/** Returns the edits that make an empty file the settings of the site `name`. */
export async function secondEdits(
  first: FirstDaemon,
  name: string,
): Promise<readonly ConfigEdit[]> {
  const { config, values } = first;
  const [gossip, rpc] = await freePorts(first.gossip, first.rpc);
  const advertised = config.gossip.advertise?.host;
  const settings = {
    clusterName: name,
    node: `${config.node.slice(0, 120)}-new`,
    'gossip.bind': hostPort(gossip.host, gossip.port),
    'rpc.bind': hostPort(rpc.host, rpc.port),
    // A router forwards only the ports of the first daemon.
    ...(advertised !== undefined &&
      gossip.port !== 0 &&
      isOwnAddress(advertised) && { 'gossip.advertise': hostPort(advertised, gossip.port) }),
    ...(config.gossip.keys.length > 0 && { 'gossip.keys': config.gossip.keys }),
    // The data of a Go syncer in the working directory is that of the old site.
    'goSyncer.dataDir': 'none',
    'log.file': true,
    // Other sites only retire a site that has named the move itself.
    'move.from': config.clusterName,
    'move.to': name,
    'move.succeeds': predecessorsOfNewSite(config),
  };
  return [
    ...inherited(values),
    ...Object.entries(settings).map(([key, value]) => ({ key, value })),
  ];
}

function inherited(values: ConfigView['values']): ConfigView['values'] {
  return values.filter(
    ({ key, source }) => inheritedKey.test(key) && !['default', 'derived'].includes(source),
  );
}

/** Returns what the second daemon inherits besides the rules, which the two share while they run. */
export function sharedSettingsOf(values: ConfigView['values']): Record<string, unknown> {
  const shared = inherited(values).filter(({ key }) => !isOfRules(key) && key !== 'log.file');
  return Object.fromEntries(shared.map(({ key, value }) => [key, value]));
}

/** Repeats in the file of the second daemon what has changed at the first. Its other settings stay. */
export function carrySettings(
  input: ConfigInput,
  dataDir: string,
  values: ConfigView['values'],
): void {
  const directory = secondDirectory(dataDir);
  const now = sharedSettingsOf(values);
  const recorded = readMoveRecord(directory).sharedSettings;
  if (isDeepStrictEqual(recorded, now)) return;
  // An earlier version has recorded nothing, and may have left the ports open.
  const before: typeof now = recorded ?? { ...now, 'calls.from': undefined };
  const edits = Object.keys({ ...before, ...now })
    .filter((key) => !isDeepStrictEqual(before[key], now[key]))
    .map((key) => ({ key, value: now[key] }));
  const file = new ConfigFile(secondInput(input, dataDir), loadChecked);
  const text = readConfigText(file.path);
  if (edits.length > 0) file.write(file.edited(text, edits), text);
  updateMoveRecord(directory, { sharedSettings: now });
}

export function predecessorsOfNewSite({ clusterName, move }: Config): readonly string[] {
  return [clusterName, ...(move.succeeds ?? [])].slice(0, maxPredecessors);
}

/** Returns the text of the file, and what it means. Throws the first problem. */
export function secondSettings(first: ConfigInput, dataDir: string, edits: readonly ConfigEdit[]) {
  return checkedSettings(secondInput(first, dataDir), editedText('', edits));
}

export function secondInput(first: ConfigInput, dataDir: string): ConfigInput {
  const flags = { config: secondSettingsFile(dataDir), dataDir: secondDirectory(dataDir) };
  return { ...first, flags, environment: withoutSettings(first.environment) };
}

/** Returns `plain` with its secrets sealed, if there is a key, and what it means. Throws the first problem. */
export function checkedSettings(input: ConfigInput, plain: string) {
  const file = new ConfigFile(input, loadChecked);
  return { config: configOf(file.load(plain)), text: file.sealed(plain) };
}

/** The variables that configure the first daemon must not configure the second. */
export function withoutSettings(environment: ConfigInput['environment']) {
  return Object.fromEntries(
    Object.entries(environment).filter(([name]) => !/^SYNCER_(?!LANG$)/.test(name)),
  );
}

async function freePorts(gossip: HostPort, rpc: HostPort): Promise<readonly [HostPort, HostPort]> {
  const above = ({ host, port }: HostPort, by: number) => ({ host, port: port && port + by });
  for (let attempt = 1; attempt <= portAttempts; attempt += 1) {
    const pair = [above(gossip, attempt * portStep), above(rpc, attempt * portStep)] as const;
    if ((await isFree(pair[0])) && (await isFree(pair[1]))) return pair;
  }
  return [
    { ...gossip, port: 0 },
    { ...rpc, port: 0 },
  ];
}

/** For TCP and UDP. */
async function isFree(at: HostPort): Promise<boolean> {
  if (at.port > 65_535) return false;
  return tryListening(at, '', true).then(
    () => true,
    () => false,
  );
}
