// Writes renewed OpenID Connect tokens into the kubeconfig. A provider may accept each refresh token
// only once, so kubectl needs the new one.

import { accessSync, constants, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import { isAlias, isNode, isScalar, visit, type Pair } from 'yaml';
import { decodeText } from '../../../../proto/text/decode-text.ts';
import { errorCode } from '../../../../proto/error-message.ts';
import { replaceFile } from '../../../../proto/system/replace-file.ts';
import { firstDocument } from './kubeconfig-file.ts';

export interface RenewedTokens {
  /** The refresh token that was used. */
  readonly spent: string;
  readonly refresh: string;
  readonly id: string | undefined;
}

/** kubectl holds its lock for milliseconds. */
const lockAttempts = 20;
const lockPauseMs = 50;

/** Rejects if the file cannot be changed now. */
export async function checkWritable(file: string): Promise<void> {
  await locked(file, () => accessSync(file, constants.W_OK));
}

export async function storeTokens(file: string, tokens: RenewedTokens): Promise<void> {
  await locked(file, () => {
    const content = withTokens(decodeText(readFileSync(file), file), tokens);
    try {
      replaceFile(file, content, { mode: statSync(file).mode });
    } catch (error) {
      // A file that is mounted into a container cannot be replaced.
      if (errorCode(error) !== 'EBUSY') throw error;
      writeFileSync(file, content);
    }
  });
}

/** Uses the lock of kubectl. kubectl does not wait for the lock, so `work` must be short. */
async function locked(file: string, work: () => void): Promise<void> {
  const lock = `${file}.lock`;
  for (let attempt = 1; ; attempt += 1) {
    try {
      writeFileSync(lock, '', { flag: 'wx' });
      break;
    } catch (error) {
      if (errorCode(error) !== 'EEXIST' || attempt === lockAttempts) throw error;
      await wait(lockPauseMs);
    }
  }
  try {
    work();
  } finally {
    rmSync(lock, { force: true });
  }
}

/**
 * Changes the tokens of each user with the spent refresh token, and nothing else in the text. After a
 * new login there is no such user.
 */
function withTokens(source: string, { spent, refresh, id }: RenewedTokens): string {
  const document = firstDocument(source);
  const edits: { readonly from: number; readonly to: number; readonly text: string }[] = [];
  const replace = ({ value }: Pair, token: string): void => {
    if (!isNode(value) || !value.range) return;
    const [from, end] = value.range;
    const to = from + source.slice(from, end).trimEnd().length;
    const quoted = JSON.stringify(token);
    edits.push({ from, to, text: from === to ? ` ${quoted} ` : quoted });
  };
  visit(document, {
    Map(_key, { items, flow }) {
      const pairOf = (name: string) =>
        items.findLast(({ key }) => isScalar(key) && key.value === name);
      const [refreshPair, idPair] = [pairOf('refresh-token'), pairOf('id-token')];
      if (refreshPair === undefined) return;
      const { key, value } = refreshPair;
      const token = isAlias(value) ? value.resolve(document) : value;
      if (!isScalar(token) || token.source !== spent) return;
      replace(refreshPair, refresh);
      if (id === undefined) return;
      if (idPair !== undefined) replace(idPair, id);
      else if (isNode(key) && key.range) {
        const [at] = key.range;
        const newLine = /\r?\n *$/.exec(source.slice(0, at))?.[0] ?? '';
        const text = `"id-token": ${JSON.stringify(id)}${flow === true ? ', ' : newLine}`;
        edits.push({ from: at, to: at, text });
      }
    },
  });
  return edits
    .toSorted((left, right) => right.from - left.from)
    .reduce((all, { from, to, text }) => all.slice(0, from) + text + all.slice(to), source);
}
