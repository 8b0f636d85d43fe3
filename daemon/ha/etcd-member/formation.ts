// `formation.json`: how the etcd member of this replica came to be. It is on disk before etcd starts.

import { mkdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { errorCode } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { replaceFile } from '../../../proto/system/replace-file.ts';
import { readAddress } from '../../support/address.ts';
import { randomInt, type Random } from '../../support/random.ts';
import { initialAcceptorState, type AcceptorState, type BootstrapPlan } from './bootstrap-paxos.ts';

/** The initial cluster that etcd starts with. */
export interface InitialCluster {
  readonly initialCluster: BootstrapPlan;
  readonly initialState: 'new' | 'existing';
  /** The member has had data, so it must never start without. */
  readonly hasRun?: true;
}

/** Released versions read it too, so its field names are fixed. */
export interface Formation {
  /** Created with the data directory. A new value means that the old data is lost. */
  readonly incarnation: string;
  readonly founding: AcceptorState;
  readonly formed: InitialCluster | undefined;
  /** The etcd that last ran on the data, if known. */
  readonly version?: string | undefined;
  /** Its etcd member was removed, lost or never started. It has to join, and may not bootstrap a cluster. */
  readonly outside: boolean;
  /** Its member listens with TLS. Nothing takes this back, except a person who deletes the directory. */
  readonly tls?: boolean;
}

const fileName = 'formation.json';

export function newIncarnation(random: Random): string {
  return Array.from({ length: 4 }, () => randomInt(random, 0x1_0000).toString(16)).join('-');
}

/** Returns the host by which the other etcd members know ours. `undefined` before the bootstrap. */
export function storedPeerHost(
  directory: string,
  node: string,
  random: Random,
): string | undefined {
  const { formed } = readFormation(directory, random);
  const own = formed?.initialCluster.find(({ name }) => name === node);
  return own && readAddress(own.peerUrl).host;
}

/** Throws `data-dir.unusable`. After damage to the file, the replica has to join again. */
export function readFormation(directory: string, random: Random): Formation {
  const file = path.join(directory, fileName);
  const blank = (outside: boolean): Formation => {
    const incarnation = newIncarnation(random);
    return { incarnation, founding: initialAcceptorState, formed: undefined, outside };
  };
  try {
    const content = JSON.parse(readFileSync(file, 'utf8')) as Partial<Formation> | null;
    return { ...blank(true), ...content };
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return blank(false);
    if (error instanceof SyntaxError) return blank(true);
    throw new SyncerError('data-dir.unusable', { directory: file, reason: String(error) }, error);
  }
}

export function writeFormation(directory: string, formation: Formation): void {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  replaceFile(path.join(directory, fileName), JSON.stringify(formation, undefined, 2));
}
