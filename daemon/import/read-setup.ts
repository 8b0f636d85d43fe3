// Reads a file or a URL, and recognises by its content which tool it belongs to.

import { isUtf8 } from 'node:buffer';
import { createReadStream, existsSync } from 'node:fs';
import { addAbortSignal } from 'node:stream';
import { gunzipSync } from 'node:zlib';
import { withScheme } from '../../proto/text/typed-text.ts';
import { decodeText, encodingOf } from '../../proto/text/decode-text.ts';
import { errorCode, errorMessage } from '../../proto/error-message.ts';
import { SyncerError } from '../../proto/errors.ts';
import { setupOfConsulK8s } from './consul-k8s.ts';
import { documentsIn, fieldsOf, listOf, objectsWith } from './documents.ts';
import { allOf, askNacosSync, download, shownUrl } from './download.ts';
import { releasesIn } from './helm-releases.ts';
import { dataOfDump, dataOfModels } from './nacos-sync-data.ts';
import { setupOfNacosSync } from './nacos-sync.ts';
import { setupOfPolarisSync } from './polaris-sync.ts';
import { differs, type ImportOptions, type Setup } from './setup.ts';
import { programOf } from './other-programs.ts';
import { readLimited, maxBytes, maxTextLength, tooComplex, tooLarge } from './size-limit.ts';
import { becomeUserOf } from '../config/service-user.ts';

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
  const url = URL.parse(withScheme(given));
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
  if (file !== '-') becomeUserOf(file);
  try {
    const stream = file === '-' ? process.stdin : createReadStream(file);
    return await readLimited(addAbortSignal(interrupt, stream) as AsyncIterable<Buffer>, file);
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
  if (bytes.length > maxTextLength)
    throw tooComplex({ kind: 'length', limit: maxTextLength, path: [], line: 1 }, source);
  const text = decodeText(bytes, source);
  const documents = documentsOf(text, source);
  const { releases, problem } = releasesIn(documents, source);
  const [name, namespace] = [/^NAME: (\S+)/m, /^NAMESPACE: (\S+)/m].map(
    (line) => line.exec(text)?.[1],
  );
  const ofReleases = (isDirect: boolean): readonly Found[] =>
    releases
      .filter((release) => release.isDirect === isDirect)
      .map((release, _, all) => ({
        subject: `consul-k8s (${release.name ?? release.path.join('.')})`,
        translate() {
          if (all.length > 1) throw new SyncerError('import.several-releases', { source });
          const names = { name: release.name ?? name, namespace: release.namespace ?? namespace };
          return setupOfConsulK8s({ ...release, ...names }, options);
        },
      }));
  const files = documents.flatMap((document) => [document, ...embeddedIn(document, source)]);
  // The last kind only counts if the input has none of the others.
  const [first, ...others] = [
    ...ofReleases(true),
    ...nacosSyncIn(files, source, options),
    ...polarisSyncIn(files, options),
    ...ofReleases(false),
  ];
  if (first === undefined) throw problem ?? unknownFormat(text, source);
  const setup = first.translate();
  const notes = others.map(({ subject }) => differs('other-setup', subject));
  return { ...setup, notes: [...setup.notes, ...notes] };
}

/** One of the setups in an input. */
interface Found {
  readonly subject: string;
  readonly translate: () => Setup;
}

function documentsOf(text: string, source: string): readonly unknown[] {
  const hasKey = /syncCatalog|tasks|taskModels|clusterModels/.test(text);
  // Helm values may also be encoded in a Secret, or only be referred to.
  if (!hasKey && !/consul|Secret/.test(text)) return [];
  try {
    const documents = documentsIn(withoutHelmHeadings(text), source);
    return documents.filter((document) => typeof document === 'object');
  } catch (thrown) {
    // Nobody should be asked to correct the syntax of a file that is of another kind.
    if (!hasKey || programOf(text)?.advice === 'helm') return [];
    const isSyntax = thrown instanceof SyncerError && thrown.code === 'import.syntax';
    // Within quotes or a comment, a placeholder is valid YAML.
    const line = text.split('\n').findIndex((one) => /^[^#"']*(?:\{[{%]|[$%]\{)/.test(one)) + 1;
    throw isSyntax && line > 0
      ? new SyncerError('import.template', { place: `${source}:${line}` }, thrown)
      : thrown;
  }
}

function unknownFormat(text: string, source: string): SyncerError {
  const found = programOf(text);
  const { program = 'none', advice = 'none' } = found?.advice === 'import' ? {} : { ...found };
  return new SyncerError('import.unknown-format', { source, program, advice });
}

function nacosSyncIn(
  documents: readonly unknown[],
  source: string,
  options: ImportOptions,
): readonly Found[] {
  const keys = ['clusterModels', 'taskModels'];
  if (keys.every((key) => objectsWith(key, documents).length === 0)) return [];
  const translate = (): Setup => {
    const [clusters, tasks] = keys.map((key) => {
      const answers = objectsWith(key, documents);
      const models = answers.flatMap((answer) => listOf(answer[key]));
      return answers[0] === undefined ? undefined : allOf(models, answers[0], source);
    });
    if (clusters === undefined || tasks === undefined) {
      throw new SyncerError('import.one-list', { source });
    }
    return setupOfNacosSync(dataOfModels(clusters, tasks), options);
  };
  return [{ subject: 'nacos-sync', translate }];
}

function polarisSyncIn(documents: readonly unknown[], options: ImportOptions): readonly Found[] {
  const files = objectsWith('tasks', documents).filter(
    (file) =>
      'methods' in file || listOf(file.tasks).some((task) => 'destination' in fieldsOf(task)),
  );
  if (files.length === 0) return [];
  return [{ subject: 'polaris-sync', translate: () => setupOfPolarisSync(files, options) }];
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

/** Returns the documents of a ConfigMap that may be the files of polaris-sync. */
function embeddedIn(document: unknown, source: string): readonly unknown[] {
  return objectsWith('data', document).flatMap(({ data }) =>
    Object.entries(fieldsOf(data)).flatMap(([key, text]) =>
      typeof text === 'string' && /"tasks"\s*:/.test(text)
        ? documentsIn(text, `${source} (${key})`)
        : [],
    ),
  );
}
