import stringWidth from 'string-width';
import { expect, it } from 'vitest';
import { statusOf } from '../../proto/status/status.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { fixtureBackend } from '../api/control/backend.fixture.ts';
import { peerStatus, syncStatus } from '../api/control/samples.fixture.ts';
import { viewState } from '../api/control/state-view.ts';
import { systemClock } from '../support/clock.ts';
import { createSession } from './session.ts';
import { printFittedState } from './status-summary.ts';
import { printSentence } from './status-view.ts';

/** Prints the status of a pool in which the last sites are silent. */
function printed(
  sites: number,
  silent: number,
  locale: 'en' | 'zh-CN',
  isTerminal = true,
  relay?: string,
) {
  const backend = fixtureBackend('unused');
  const peers = Array.from({ length: sites }, (_, index) =>
    peerStatus({
      cluster: `plant-guangzhou-${index}`,
      link: index < sites - silent ? 'connected' : 'silent',
    }),
  );
  backend.engine.status = () => syncStatus({ peers });
  if (relay !== undefined) {
    backend.importStatuses = () =>
      peers.map(({ cluster }) => ({ cluster, relay, registryKind: '', via: 'pull' }));
  }
  const state = viewState(backend);
  const io = {
    out: () => undefined,
    error: () => undefined,
    environment: { NO_COLOR: '1' },
    isTerminal,
    columns: 80,
    rows: 24,
    clock: systemClock,
    interrupt: new AbortController().signal,
  };
  const session = createSession(
    io,
    { t: createTranslator(locale), locale },
    { json: false, wide: false, socket: undefined, dataDir: undefined },
    'test',
  );
  const [verdict] = session.linesOf(() => printSentence(session, state, statusOf(state)));
  return {
    verdict,
    lines: session.linesOf(() => printFittedState(session, state, statusOf(state))),
  };
}

it.each([
  [5, 1, 'en'],
  [5, 1, 'zh-CN'],
  [14, 3, 'en'],
  [180, 40, 'en'],
  [180, 40, 'zh-CN'],
] as const)('%i sites, %i silent, fit 80×24 with the prompt, %s', (sites, silent, locale) => {
  const { verdict, lines } = printed(sites, silent, locale);
  expect(lines[0]).toBe(verdict);
  expect(lines.length).toBeLessThanOrEqual(22);
  expect(Math.max(...lines.map((line) => stringWidth(line)))).toBeLessThanOrEqual(80);
  const rows = lines.filter((line) => line.startsWith('plant-'));
  expect(rows[0]).toMatch(new RegExp(`^plant-guangzhou-${sites - silent} `));
  expect(lines.at(-1)).toContain('syncer status --output wide');
});

it.each(['en', 'zh-CN'] as const)('the routes of 20 sites fit 80×24, %s', (locale) => {
  const { lines } = printed(20, 0, locale, true, 'hub');
  expect(lines.length).toBeLessThanOrEqual(22);
  expect(Math.max(...lines.map((line) => stringWidth(line)))).toBeLessThanOrEqual(80);
  expect(lines.find((line) => line.startsWith('plant-'))).toContain('hub');
});

it('a pipe gets every site', () => {
  const { lines } = printed(180, 40, 'en', false);
  expect(lines.filter((line) => /^plant-guangzhou-\d+ +[^→ ]/.test(line))).toHaveLength(180);
});
