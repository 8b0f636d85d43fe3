// The defaults that depend on the machine or on other keys: the data directory, and the names of node and site.

import path from 'node:path';
import { isLoopback } from '../support/address.ts';
import type { Machine } from './input.ts';
import { configKeys } from './keys.ts';
import type { RawValue } from './layers.ts';
import { folderName, newNode, type FoundNode } from './node-name.ts';
import { showValue, sourceName, type Message, type ValueSource } from './problems.ts';
import { originalName, siteName } from './site-name.ts';
import { parseHostPort } from './values.ts';

/** Returns the data directory, and the default name of the node. */
export function findNode(values: ReadonlyMap<string, RawValue>, machine: Machine): FoundNode {
  const bind = parseHostPort(String(rawOf(values, 'gossip.bind'))) ?? { host: '', port: 0 };
  const facts = { hostname: machine.hostname, machineId: machine.id ?? '', bind };
  const [node, given] = [values.get('node'), values.get('dataDir')];
  const isDefault = node === undefined && (given === undefined || given.source.kind === 'derived');
  const renamed = isDefault ? machine.renamedNode?.(facts, registryOf(values)) : undefined;
  const fresh = newNode(facts);
  const fallback = path.join(machine.stateRoot, folderName((node?.value ?? fresh.name) as string));
  const dataDir = (given?.value ?? renamed?.dataDir ?? fallback) as string;
  if (dataDir === renamed?.dataDir) return renamed;
  return { dataDir, record: machine.knownNode?.(dataDir, facts) ?? fresh };
}

function registryOf(values: ReadonlyMap<string, RawValue>): readonly string[] {
  const addresses = rawOf(values, 'registry.addresses') as readonly string[];
  return addresses.map((address) => address.replace(/\/+$/, ''));
}

/** Adds the defaults that depend on the machine or on other keys. */
export function derive(
  values: Map<string, RawValue>,
  wrong: ReadonlySet<string>,
  machine: Machine & { readonly node: string; readonly dataDir: string },
  notices: Message[],
): void {
  const put = (key: string, from: string, value: string): void => {
    if (wrong.has(key) || values.has(key)) return;
    const source: ValueSource = { kind: 'derived', from };
    values.set(key, { value, source, sourceOf: () => source });
  };
  put('node', 'hostname, gossip.bind', machine.node);
  put('dataDir', 'node', machine.dataDir);

  if (values.has('clusterName') || wrong.has('clusterName')) return;
  const addresses = registryOf(values);
  const known = machine.knownName?.(String(rawOf(values, 'dataDir')));
  if (known?.kind === 'named') {
    put('clusterName', 'dataDir', known.name);
    return;
  }
  if (known === undefined) {
    const facts = { mode: String(rawOf(values, 'mode')), node: String(rawOf(values, 'node')) };
    const name = siteName({ ...facts, hostname: machine.hostname, addresses });
    put('clusterName', 'mode, node, registry.addresses', name);
    return;
  }
  // Its copies at other sites carry this name.
  const name = originalName(addresses);
  put('clusterName', 'registry.addresses', name);
  const loopback = addresses.find((address) => isLoopback(new URL(address).hostname));
  if (loopback !== undefined) {
    notices.push({
      key: 'notices.config.loopback-name',
      parameters: { address: loopback, name },
    });
  }
}

export function noticeLoopback(values: ReadonlyMap<string, RawValue>, notices: Message[]): void {
  for (const key of ['gossip.bind', 'rpc.bind']) {
    const raw = values.get(key);
    const place = parseHostPort(String(raw?.value));
    if (raw === undefined || place === undefined || !isLoopback(place.host)) continue;
    notices.push({
      key: 'notices.config.loopback-bind',
      parameters: { key, value: showValue(raw.value), source: sourceName(raw.source) },
    });
  }
}

/** The value in force, or the default. */
function rawOf(values: ReadonlyMap<string, RawValue>, path: string): unknown {
  const raw = values.get(path);
  return raw === undefined ? configKeys.find((key) => key.path === path)?.defaultValue : raw.value;
}
