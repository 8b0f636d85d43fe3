import { expect, it } from 'vitest';
import type { ExportRecord } from '../../model/records.ts';
import { lookupPage } from './lookup.ts';

it('begins with the service, however many instances it has, and gives each record once', () => {
  const record = (kind: ExportRecord['kind'], key: string) =>
    ({
      kind,
      key,
      payload: new Uint8Array(1),
      revision: 1,
      hash: 0,
      originTimeMs: 0,
    }) as ExportRecord;
  const records = ['i/a/1', 'i/a/2', 'i/a/3'].map((key) => record('instance', key));
  const source = { find: () => [...records, record('service', 's/a')], withholds: () => false };
  const keys: string[] = [];
  let pageToken = '';
  do {
    const page = lookupPage(source, { service: 'a', instance: '', pageSize: 1, pageToken });
    keys.push(...page.records.map(({ key }) => key));
    pageToken = page.nextPageToken;
  } while (pageToken !== '');
  expect(keys).toEqual(['s/a', 'i/a/1', 'i/a/2', 'i/a/3']);
});
