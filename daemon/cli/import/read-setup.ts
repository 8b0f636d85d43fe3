// Reads a file or a URL, and recognises by its content which tool it belongs to.

import { isUtf8 } from 'node:buffer';
import { createReadStream, existsSync } from 'node:fs';
import { addAbortSignal } from 'node:stream';
import { gunzipSync } from 'node:zlib';
import { decodeText, encodingOf } from '../../../proto/text/decode-text.ts';
import { errorCode, errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { setupOfConsulK8s } from './consul-k8s.ts';
import { documentsIn, fieldsOf, listOf, objectsWith } from './documents.ts';
import { allOf, askNacosSync, download, shownUrl } from './download.ts';
import { dataOfDump, dataOfModels } from './nacos-sync-data.ts';
import { setupOfNacosSync } from './nacos-sync.ts';
import { setupOfPolarisSync } from './polaris-sync.ts';
import type { ImportOptions, Setup } from './setup.ts';
import { bytesOf, maxBytes, tooLarge } from './size-limit.ts';

/**
 * Reads a path, `-` for standard input, or a URL, and returns the function that parses it, which may block for seconds.
 * Both throw `SyncerError`.
 */
export async function loadSource(
  given: string,
  options: ImportOptions,
  interrupt: AbortSignal,
): Promise<() => Setup> {
  // A scheme, a login, or a host with a port. `C:\` begins a path.
  const isUrl = /^[a-z][\w+:]+:\/\/|^(?![a-z]:[/\\])[^/\\]+:.*@|^[\w.[\]:-]+:\d+(?:[/#]|$)/i.test(
    given,
  );
  if (!isUrl || existsSync(given)) {
    const content = await readFile(given, interrupt);
    return () => setupIn(content, given, options);
  }
  const url = URL.parse(given.includes('://') ? given : `http://${given}`);
  // The error does not repeat the address, whose password could be anywhere in it.
  if (
    url === null ||
    !/^https?:$/.test(url.protocol) ||
    (url.pathname + url.search + url.hash).includes('@')
  ) {
    throw new SyncerError('import.wrong-url');
  }
  if (/\.(?:sql|gz|json|ya?ml)$/i.test(url.pathname)) {
    const content = await download(url, interrupt);
    return () => setupIn(content, shownUrl(url), options);
  }
  const data = await askNacosSync(url, interrupt);
  return () => setupOfNacosSync(data, options);
}

async function readFile(file: string, interrupt: AbortSignal): Promise<Uint8Array> {
  try {
    const stream = file === '-' ? process.stdin : createReadStream(file);
    return await bytesOf(addAbortSignal(interrupt, stream) as AsyncIterable<Buffer>, file);
  } catch (thrown) {
    if (thrown instanceof SyncerError) throw thrown;
    if (interrupt.aborted) throw new SyncerError('request.cancelled');
    throw new SyncerError('request.file-unreadable', { file, reason: errorMessage(thrown) });
  }
}

/** Returns the setup in the content of a file. Throws `SyncerError`. */
export function setupIn(content: Uint8Array, source: string, options: ImportOptions): Setup {
  const bytes = unpacked(content, source);
  const dump = dumpIn(bytes);
  if (dump !== undefined) {
    return setupOfNacosSync(dataOfDump(dump, source, options.database), options);
  }
  const text = decodeText(bytes, source);
  if (!/syncCatalog|tasks|taskModels|clusterModels/.test(text)) {
    throw new SyncerError('import.unknown-format', { source });
  }
  const documents = documentsIn(withoutHelmHeadings(text), source).flatMap((document) => [
    document,
    ...embeddedIn(document, source),
  ]);

  const [values, ...others] = objectsWith('syncCatalog', documents);
  if (others.length > 0) throw new SyncerError('import.several-releases', { source });
  if (values !== undefined) {
    const [name, namespace] = [/^NAME: (\S+)/m, /^NAMESPACE: (\S+)/m].map(
      (line) => line.exec(text)?.[1],
    );
    return setupOfConsulK8s(values, { name, namespace }, options);
  }
  const [clusters, tasks] = ['clusterModels', 'taskModels'].map((key) => {
    const answers = objectsWith(key, documents);
    const models = answers.flatMap((answer) => listOf(answer[key]));
    return answers[0] === undefined ? undefined : allOf(models, answers[0], source);
  });
  if (clusters !== undefined && tasks !== undefined) {
    return setupOfNacosSync(dataOfModels(clusters, tasks), options);
  }
  if ((clusters ?? tasks) !== undefined) throw new SyncerError('import.one-list', { source });
  const files = objectsWith('tasks', documents).filter(
    (file) =>
      'methods' in file || listOf(file.tasks).some((task) => 'destination' in fieldsOf(task)),
  );
  if (files.length === 0) throw new SyncerError('import.unknown-format', { source });
  return setupOfPolarisSync(
    files.flatMap((file) => listOf(file.tasks)),
    options,
  );
}

function unpacked(bytes: Uint8Array, source: string): Uint8Array {
  if (bytes[0] !== 0x1f || bytes[1] !== 0x8b) return bytes;
  try {
    return gunzipSync(bytes, { maxOutputLength: maxBytes });
  } catch (thrown) {
    throw errorCode(thrown) === 'ERR_BUFFER_TOO_LARGE'
      ? tooLarge(source)
      : new SyncerError('request.file-unreadable', { file: source, reason: errorMessage(thrown) });
  }
}

/** Returns the text if it is a dump. Unlike `decodeText`, this accepts binary columns in the tables of others. */
function dumpIn(bytes: Uint8Array): string | undefined {
  const encoding = encodingOf(bytes);
  const text = new TextDecoder(encoding).decode(bytes).replaceAll(/\r\n?/g, '\n');
  const isDump =
    /^-- (?:MySQL|MariaDB) dump |^[ \t]*(?:CREATE TABLE|(?:INSERT|REPLACE)[A-Z ]* INTO)\b/im;
  if (!isDump.test(text)) return undefined;
  // An editor may have converted the file since, so its own claim counts only if it is not UTF-8.
  const charset = /SET NAMES '?(latin1|gbk|gb2312|gb18030)\b/.exec(text)?.[1];
  return charset !== undefined && encoding === 'utf-8' && !isUtf8(bytes)
    ? new TextDecoder(charset).decode(bytes)
    : text;
}

/** Empties the lines that `helm get values` and `helm get all` print around the values. Line numbers stay. */
function withoutHelmHeadings(text: string): string {
  const emptied = (part: string): string => part.replaceAll(/.+/g, '');
  // The first pattern is sticky, or a text without headings would be searched again from each line.
  return text
    .replace(/[^]*?^(?:USER-SUPPLIED|COMPUTED) VALUES:[ \t]*$/my, emptied)
    .replace(/^(?:COMPUTED VALUES|HOOKS|MANIFEST):[ \t]*$[^]*/m, '')
    .replaceAll(/^WARNING: .*/gm, '');
}

/** Returns the documents of a ConfigMap that may be the files of a tool. */
function embeddedIn(document: unknown, source: string): readonly unknown[] {
  return objectsWith('data', document).flatMap(({ data }) =>
    Object.entries(fieldsOf(data)).flatMap(([key, text]) =>
      typeof text === 'string' && /"tasks"\s*:|^syncCatalog:/m.test(text)
        ? documentsIn(text, `${source} (${key})`)
        : [],
    ),
  );
}
