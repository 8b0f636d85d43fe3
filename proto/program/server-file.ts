// Reads a server file (build/package/headless/server-file.ts), and the signature beside it. It never runs anything of it.

import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { promisify } from 'node:util';
import { deflateRaw, gunzip } from 'node:zlib';
import * as z from 'zod';
import { SyncerError } from '../errors.ts';
import type { FileRange, SignedManifest } from '../gen/syncer/control/v1/upgrade.ts';
import { parseJson, readSmallFile, writeText } from './files.ts';
import type { SigningKey } from './keys.ts';
import { largestFileBytes, manifestSchema, product, type Piece, type Program } from './manifest.ts';

interface Entry {
  readonly path: string;
  readonly executable: boolean;
  readonly content: Buffer;
  readonly sha256: string;
}

/** These stay the installed package's. */
const ofPackage = /^(?:bin|etcd|system)\//;
const scriptHead =
  /^(?<unsigned>(?:.*\n){3}sha256='(?<checksum>\w+)'\n)[^]*?^version='(?<version>.+)'\nprocessor='(?<processor>\w+)'$[^]*?^archive_bytes='(?<archiveBytes>\d+)'/m;
const blockBytes = 512;

const signatureFile = z.object({
  manifest: z.string(),
  signatures: z.array(z.object({ key: z.string(), signature: z.string() })),
});

export function serverFileName(version: string, processor: string): string {
  return `${product}-server-${version}-linux-${processor}.run`;
}

export class ServerFile implements Program {
  readonly file: string;
  readonly version: string;
  readonly processor: string;
  readonly sha256: string;
  readonly size: number;
  readonly #content: Buffer;
  readonly #archive: Buffer;
  #entries: Promise<readonly Entry[]> | undefined;

  private constructor(file: string, content: Buffer) {
    const head = scriptHead.exec(content.toString('latin1', 0, 4096))?.groups;
    if (head === undefined) throw new SyncerError('upgrade.no-server-file', { file, why: 'other' });
    const { unsigned = '', checksum, version = '', processor = '', archiveBytes } = head;
    if (sha256Of(content.subarray(unsigned.length)) !== checksum)
      throw new SyncerError('upgrade.no-server-file', { file, why: 'damaged' });
    this.file = file;
    this.version = version;
    this.processor = processor;
    this.sha256 = sha256Of(content);
    this.size = content.length;
    this.#content = content;
    this.#archive = content.subarray(-Number(archiveBytes));
  }

  /** Rejects with `request.file-unreadable` or `upgrade.no-server-file`. */
  static async open(file: string): Promise<ServerFile> {
    return new ServerFile(file, await readSmallFile(file, largestFileBytes));
  }

  get signaturePath(): string {
    return `${this.file}.sig`;
  }

  async read(ranges: readonly FileRange[]): Promise<Piece[]> {
    return Promise.all(
      ranges.map(async ({ sha256, offset, length }) => {
        const content = sha256 === this.sha256 ? this.#content : await this.#contentOf(sha256);
        if (content === undefined) throw new SyncerError('upgrade.not-offered');
        const data = await promisify(deflateRaw)(content.subarray(offset, offset + length));
        return { sha256, offset, data: data.toString('base64') };
      }),
    );
  }

  /** Returns what the file beside this one has signed. Rejects with `upgrade.unsigned` if that is something else. */
  async signed(): Promise<SignedManifest | undefined> {
    if (!existsSync(this.signaturePath)) return undefined;
    const text = (await readSmallFile(this.signaturePath, 2 ** 22)).toString();
    const signed = signatureFile.safeParse(parseJson(text)).data;
    // Not the text, because another version may have written it.
    const stated = manifestSchema.safeParse(parseJson(signed?.manifest ?? '')).data;
    if (signed !== undefined && JSON.stringify(stated) === (await this.#manifest())) return signed;
    throw new SyncerError('upgrade.unsigned', { file: this.file, why: 'other' });
  }

  /** Returns the manifest with this signature, and with those that other keys have made of it. */
  async sign(key: SigningKey): Promise<SignedManifest> {
    const before = await this.signed().catch(() => undefined);
    const manifest = before?.manifest ?? (await this.#manifest());
    const others = before?.signatures.filter((one) => one.key !== key.publicKey) ?? [];
    return { manifest, signatures: [...others, key.sign(manifest)] };
  }

  async saveSignature(signed: SignedManifest): Promise<void> {
    await writeText(this.signaturePath, `${JSON.stringify(signed)}\n`);
  }

  async #manifest(): Promise<string> {
    const entries = await this.#unpack();
    const facts = entries.find(({ path }) => path === 'daemon/package.json')?.content.toString();
    const { storeFormat = 0 } = (parseJson(facts ?? '') ?? {}) as { storeFormat?: number };
    const files = entries.map((entry) => ({ ...entry, size: entry.content.length }));
    const { version, processor } = this;
    const { data } = manifestSchema.safeParse({ product, version, processor, storeFormat, files });
    if (data !== undefined) return JSON.stringify(data);
    throw new SyncerError('upgrade.no-server-file', { file: this.file, why: 'content' });
  }

  async #contentOf(sha256: string): Promise<Buffer | undefined> {
    return (await this.#unpack()).find((entry) => entry.sha256 === sha256)?.content;
  }

  #unpack(): Promise<readonly Entry[]> {
    return (this.#entries ??= promisify(gunzip)(this.#archive, { maxOutputLength: 2 ** 30 }).then(
      (tar) => [...filesIn(tar)].filter(({ path }) => !ofPackage.test(path)),
      (cause: unknown) => {
        throw new SyncerError('upgrade.no-server-file', { file: this.file, why: 'damaged' }, cause);
      },
    ));
  }
}

/** Reads the format of build/package/headless/ustar.ts. */
function* filesIn(tar: Buffer): Iterable<Entry> {
  for (let at = 0; (tar[at] ?? 0) !== 0;) {
    const header = tar.subarray(at, (at += blockBytes));
    const field = (from: number, length: number): string =>
      header.toString('latin1', from, from + length).replace(/\0.*/s, '');
    const content = tar.subarray(at, at + Number.parseInt(field(124, 12), 8));
    at += Math.ceil(content.length / blockBytes) * blockBytes;
    if (field(156, 1) !== '0') continue;
    const path = [field(345, 155), field(0, 100)].filter((part) => part !== '').join('/');
    const executable = (Number.parseInt(field(100, 8), 8) & 0o100) !== 0;
    yield { path, executable, content, sha256: sha256Of(content) };
  }
}

function sha256Of(content: Buffer): string {
  return hash('sha256', content, 'hex');
}
