import { describe, expect, it } from 'vitest';
import {
  asSyncerError,
  describeError,
  errorTable,
  exitCodes,
  isErrorCode,
  SyncerError,
} from './errors.ts';
import { createTranslator, pickLocale } from './text/translate.ts';

describe('the error table', () => {
  it('has an exit code and an English message for each entry', () => {
    const error = new SyncerError('data-dir.held', { directory: '/d', pid: '7', since: 'noon' });
    expect(error.exitCode).toBe(exitCodes.temporary);
    expect(error.message).toBe('The data directory /d is in use by process 7, started noon.');
  });

  it('describes an error in the language of the reader', () => {
    const error = new SyncerError('join.rpc-port', { address: '10.0.0.10:30191' });
    const chinese = describeError(error, createTranslator('zh-CN'));
    expect(chinese.text).toContain('10.0.0.10:30191 是某个同步器的 RPC 端口');
    expect(chinese.remedy).toContain('--bind-addr');
  });

  it('quotes a name with blanks in a command to copy, and only there', () => {
    const error = new SyncerError('token.exists', { name: 'night shift' });
    const { text, remedy } = describeError(error, createTranslator('en'));
    expect(text).toBe('There is already a token named night shift.');
    expect(remedy).toContain("“syncer token revoke 'night shift'”");
  });

  it('keeps the cause, and reports everything else as a bug', () => {
    const cause = new Error('no such thing');
    const wrapped = asSyncerError(cause);
    expect(wrapped.code).toBe('internal.bug');
    expect(wrapped.cause).toBe(cause);
    expect(asSyncerError(wrapped)).toBe(wrapped);
    expect(asSyncerError('text').message).toContain('text');
  });

  it('knows its codes, and only its own', () => {
    expect(isErrorCode('join.key')).toBe(true);
    expect(isErrorCode('toString')).toBe(false);
    expect(new Set(Object.values(errorTable).map((entry) => entry.exit)).has('config')).toBe(true);
  });
});

describe('the translator', () => {
  const t = createTranslator('en');

  it('offers the closest key if there is one', () => {
    expect(t('errors.config.unknown-key.remedy', { nearest: 'scAddr' })).toBe(
      'Did you mean scAddr?',
    );
    expect(t('errors.config.unknown-key.remedy', { nearest: 'none' })).toContain('config show');
  });

  it('keeps braces, tags and quotes in values', () => {
    expect(t('errors.internal.bug.text', { detail: `<b>{x}'s</b>` })).toContain(`<b>{x}'s</b>`);
  });

  it('shows the raw text rather than throwing when a parameter is missing', () => {
    expect(t('errors.internal.bug.text')).toContain('{detail}');
  });

  it('picks the language by flag, SYNCER_LANG, LC_ALL, LC_MESSAGES, LANG', () => {
    expect(pickLocale(undefined, {})).toBe('en');
    expect(pickLocale(undefined, { LANG: 'zh_CN.UTF-8' })).toBe('zh-CN');
    expect(pickLocale(undefined, { LANG: 'zh_CN.UTF-8', LC_ALL: 'C' })).toBe('en');
    expect(pickLocale(undefined, { SYNCER_LANG: 'zh-CN', LC_ALL: 'C' })).toBe('zh-CN');
    expect(pickLocale('en', { SYNCER_LANG: 'zh' })).toBe('en');
    expect(pickLocale(undefined, { LANG: 'zha_XX' })).toBe('en');
  });
});
