// The facts for an answer and where they come from. The answers themselves are tested in
// daemon/monitor/explain.

import { expect, it } from 'vitest';
import { renderText } from '../../../proto/status/health.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import type { SyncStatus } from '../../sync/types.ts';
import { fixtureBackend } from './backend.fixture.ts';
import { instanceRow } from './samples.fixture.ts';
import { suggest } from './suggest.ts';
import { why, type WhySources } from './why.ts';

const rows = Array.from({ length: 60 }, (_, index) => instanceRow(index));
const row = rows[1]!;

/** Returns a backend with 60 instances, and the sites that were asked. */
function backend(keptBack = false) {
  const asked: string[] = [];
  const { engine, sites, clock, audit, exportStatuses } = fixtureBackend('/tmp', {
    engine: {
      instances: ({ text = '' }) =>
        rows.filter(({ key, instance }) =>
          [key.name, key.app, instance.instanceId, ...instance.endpoints].join().includes(text),
        ),
    },
  });
  const lookup: WhySources['lookup'] = async (site) => {
    asked.push(site);
    return { records: [], nextPageToken: '', total: 0, keptBack };
  };
  return { engine, sites, clock, audit, exportStatuses, lookup, asked };
}

it.each([
  ['its name', row.key.name, 1],
  ['its whole title', `shop/${row.key.name} 1.0.0`, 1],
  ['its id', row.instance.instanceId, 1],
  ['its endpoint', row.instance.endpoints[0]!, 1],
  ['its host alone', '10.0.1.7', 1],
  ['its application', 'shop', 60],
])('finds an instance by %s', async (_what, subject, total) => {
  const { asked, ...sources } = backend();
  const answer = await why(sources, subject);
  expect(answer).toMatchObject({ code: 'here', reachable: true, total });
  expect(answer.instances.length).toBe(Math.min(total, 20));
  expect(asked).toEqual([]);
});

it('asks the other sites about an unknown service, even if one of them does not answer', async () => {
  const sources = backend(true);
  expect(await why(sources, 'ledger')).toMatchObject({ code: 'kept-there', reachable: false });
  expect(sources.asked).toEqual(['shanghai']);
  const hanging = { ...sources, lookup: () => Promise.reject(new Error('no answer')) };
  const { code, sentence } = await why(hanging, 'ledger');
  expect(code).toBe('gone');
  expect(renderText(sentence!, createTranslator('en'), Date.now())).toContain('payments');
});

it('takes case and unexported places from the driver, whatever the kind of the registry', async () => {
  const sources = backend();
  const ask = async (subject: string, traits: Partial<SyncStatus>): Promise<string> => {
    const { engine } = fixtureBackend('/tmp', {
      engine: {
        instances: () => rows,
        knownServices: () => [],
        status: () => ({ ...sources.engine.status(), ...traits }),
      },
    });
    return (await why({ ...sources, engine }, subject)).code;
  };
  const upper = row.key.name.toUpperCase();
  expect(await ask(upper, { ignoresCase: true })).toBe('here');
  expect(await ask(upper, {})).not.toBe('here');
  expect(await ask('ledger', { blindSpots: { unreachable: ['shop/ledger'] } })).toBe('inside-only');
  expect(await ask('ledger', { blindSpots: { unreadable: ['/my apps/ledger'] } })).toBe(
    'unreadable-here',
  );
});

it('suggests services, applications and addresses, the best first', () => {
  const { engine } = backend();
  expect(suggest(engine, 'PAY')).toEqual([
    { text: 'payments', kind: 'service', about: 'beijing, shanghai' },
  ]);
  expect(suggest(engine, 'shop').map(({ kind, text }) => [kind, text])).toEqual([
    ['application', 'shop'],
  ]);
  expect(suggest(engine, '10.0.1.7')).toEqual([
    { text: '10.0.1.7:8001', kind: 'address', about: 'svc-001' },
  ]);
  expect(suggest(engine, ' ')).toEqual([]);
});
