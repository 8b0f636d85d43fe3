// What a release has stored: the data directories of two sites in one pool, the etcd of three syncers, and the contents
// of their registries.

import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';
import { fileIdOf } from '../../daemon/store/data-dir/file-id.ts';
import { applicationAgent } from '../support/application.ts';

/** A text, or compressed bytes. */
type StoredFile = string | { readonly brotli: string };

export interface RegistryState {
  readonly services: readonly { readonly service: object }[];
  readonly instances: readonly {
    readonly instance: {
      readonly serviceId: string;
      readonly instanceId: string;
      readonly endpoints: readonly string[];
    };
  }[];
}

export interface StoredSite {
  readonly files: Readonly<Record<string, StoredFile>>;
  readonly registry: RegistryState;
}

export interface Fixture {
  /** Its settings have the keys of the wizard, and a rule that withholds the service `private`. */
  readonly beijing: StoredSite;
  /** A plain daemon without settings. It has paused Beijing, which has registered the service `late` since. */
  readonly shanghai: StoredSite;
  /** The secrets of Beijing's tokens. A release with tokens also has a closed pool, which has expelled `lab-1`. */
  readonly tokens?: { readonly kept: string; readonly revoked: string };
  /** Another Beijing, with three syncers and the same rule. It has copied two instances of Shanghai, and then paused it. */
  readonly replicas: { readonly etcd: StoredSite['files']; readonly registry: RegistryState };
}

export const fixtureFolder = path.join(import.meta.dirname, '../fixtures/releases');

export function encode(bytes: Buffer): StoredFile {
  const isText = !bytes.includes(0) && Buffer.from(String(bytes)).equals(bytes);
  return isText ? String(bytes) : { brotli: brotliCompressSync(bytes).toString('base64') };
}

export function decode(file: StoredFile): Buffer | string {
  return typeof file === 'string' ? file : brotliDecompressSync(Buffer.from(file.brotli, 'base64'));
}

/** Leaves out what only a running daemon needs. */
export function readFiles(dataDir: string): StoredSite['files'] {
  const names = readdirSync(dataDir, { withFileTypes: true })
    .filter((entry) => entry.isFile() && !/^(?:lock|holder\.json)|\.log$|-shm$/.test(entry.name))
    .map(({ name }) => name);
  return Object.fromEntries(
    names.map((name) => [name, encode(readFileSync(path.join(dataDir, name)))]),
  );
}

/** A file that names its identity gets the new one, because an upgrade finds originals and no backup. */
export function writeFiles(dataDir: string, files: StoredSite['files']): void {
  mkdirSync(dataDir, { mode: 0o700 });
  for (const [name, content] of Object.entries(files)) {
    const file = path.join(dataDir, name);
    writeFileSync(file, decode(content), { mode: 0o600 });
    if (typeof content === 'string')
      writeFileSync(file, content.replace(/(?<="fileId": ")[^"]+/, fileIdOf(file)));
  }
}

export async function readLab(url: string): Promise<RegistryState> {
  const { services, instances } = (await (await fetch(`${url}/lab/state`)).json()) as RegistryState;
  return {
    services: services.map(({ service }) => ({ service })),
    instances: instances.map(({ instance }) => ({ instance })),
  };
}

/** Registers everything with its former id. */
export async function fillLab(url: string, { services, instances }: RegistryState): Promise<void> {
  const post = async (below: string, body: object): Promise<void> => {
    const answer = await fetch(`${url}/v4/default/registry/microservices${below}`, {
      method: 'POST',
      headers: { 'x-domain-name': 'default', 'x-lab-client': applicationAgent },
      body: JSON.stringify(body),
    });
    const text = await answer.text();
    if (!answer.ok) throw new Error(`${JSON.stringify(body)}: ${text}`);
  };
  for (const body of services) await post('', body);
  for (const body of instances) await post(`/${body.instance.serviceId}/instances`, body);
}
