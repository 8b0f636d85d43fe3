// Reads what one site shows about its pool, in every place that a person can look.

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import type { Locator, Page } from 'playwright';
import { causesOf, isPresent } from '../../../main/notifications/notice-policy.ts';
import { chooseWords } from '../../../main/notifications/notice-text.ts';
import { trayView } from '../../../main/tray/tray-view.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import type { Site } from '../../e2e/sites.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import { goTo } from '../flows/flows.ts';
import { hear, run } from './hub-pool.ts';

interface Readings {
  /** By place. */
  readonly headlines: Record<string, string>;
  /** The tone of each other site, by site and place. */
  readonly tones: Record<string, Record<string, string>>;
  readonly isGreen: Record<string, boolean>;
}

const t = createTranslator('en');
const running = {
  state: 'running',
  pid: 7,
  sinceMs: 0,
  restarts: 0,
  reason: '',
  lastLines: [],
} as const;
const plain = (text: string): string => text.replaceAll(/\s+/g, ' ').trim();

function note({ tones }: Readings, site: string, place: string, tone: string): void {
  // A grey site is only affected by another one. It needs nobody, like a green one.
  (tones[site] ??= {})[place] = tone === 'good' || tone === 'off' ? 'fine' : tone;
}

/** Reads the commands, the tray's model, and the notifications that are due. */
export async function readWithoutWindow(site: Site): Promise<Readings & { notices: string[] }> {
  const { state, managed } = await hear(site);
  const known = { process: running, state, managed };
  const { icon, tooltip, menu } = trayView(known, t, state.nowMs);
  const [status = ''] = (await run(site, 'status')).split('\n\n');
  const readings: Readings = {
    headlines: { tray: plain(tooltip), status: plain(status) },
    tones: {},
    isGreen: {
      tray: icon === 'in-sync',
      status: status.startsWith('●'),
      json: state.summary?.overall === 'in-sync',
    },
  };
  for (const entry of menu) {
    if (entry.kind !== 'separator' && entry.icon?.startsWith('sign-') === true)
      note(readings, entry.label.split(',')[0]!, 'tray', entry.icon.slice('sign-'.length));
  }
  if (managed.length > 0) readings.headlines.sites = (await run(site, 'sites')).split('\n')[0]!;
  // A service with nothing up is an incident of its own, here and on the pages.
  const causes = causesOf(running, state, managed).filter(({ key }) => key !== 'service-down');
  // The last words of a site that is away, such as of the hub's death just before its own, are never shown.
  const shown = causes.filter(({ reported }) => reported?.some(isPresent) !== false);
  const notices = shown.map((cause) => chooseWords(cause, known, t, state.nowMs).title);
  return { ...readings, notices };
}

/** Reads what scripts get. */
export async function readForScripts({ dataDir }: Site) {
  const { code, out } = await askSyncer(dataDir, ['status', '--check', '--json']);
  const { overall, sentence } = JSON.parse(out).summary as { overall: string; sentence: string[] };
  return { code, overall, sentence: sentence.join('; ') };
}

/** Gives `check` the standing alerts of each message to a new webhook. An old one would get only one a minute. */
export async function withWebhook(site: Site, check: (standing: () => string) => Promise<unknown>) {
  let standing = '';
  const server = createServer((request, response) => {
    void json(request).then((message) => {
      standing = JSON.stringify((message as { standing: unknown }).standing);
      response.end();
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  try {
    await run(site, `config set notify.urls=["${url}"] notify.afterSeconds=1 --yes`);
    await check(() => standing);
  } finally {
    await run(site, 'config set notify.urls= --yes');
    server.close();
  }
}

/** Adds every page and the site switcher. Returns the open incidents of each page that lists them. */
export async function readWindow(
  page: Page,
  readings: Readings,
): Promise<Record<string, string[]>> {
  const sites = Object.keys(readings.tones);
  const incidents: Record<string, string[]> = {};
  const main = page.locator('main');
  const visit = (route: string, title: string) => goTo(page, route, title);
  const toneIn = async (part: Locator): Promise<string> =>
    (await part.locator('[data-tone]').first().getAttribute('data-tone')) ?? '';
  const rowOf = (site: string): Locator =>
    main.locator('tbody tr', { has: page.getByRole('link', { name: site, exact: true }) }).first();
  const readTable = async (place: string): Promise<void> => {
    for (const site of sites) note(readings, site, place, await toneIn(rowOf(site).locator('td')));
  };
  const readIncidents = async (place: string): Promise<void> => {
    const rows = main.locator('ul > li:has(> details)', { hasNotText: 'Service down' });
    // Its word, and its site or the headline of its failure.
    const parts = (await rows.all()).map((row) =>
      row.locator('> :first-child, > b, > .across').allInnerTexts(),
    );
    incidents[place] = (await Promise.all(parts)).map((texts) =>
      texts.map((text) => text.split('\n')[0]).join(' '),
    );
  };
  const readVerdict = async (place: string): Promise<void> => {
    readings.headlines[place] = plain(await main.locator('h1').innerText());
    readings.isGreen[place] = (await toneIn(main.locator('header').first())) === 'good';
  };

  await visit('overview?view=table', 'Overview');
  await readTable('overview');
  await readVerdict('overview');
  await readIncidents('overview');
  await visit('activity', 'Activity');
  await readIncidents('activity');
  await visit('clusters', 'Peers');
  await readTable('peers');
  for (const site of sites) {
    await visit(`site?name=${site}`, site);
    note(readings, site, 'its page', await toneIn(main.locator('header').first()));
  }
  await visit('service?name=payments', 'payments');
  for (const site of sites) {
    await rowOf(site).waitFor();
    const marks = rowOf(site).locator('th p[data-tone]');
    const tone = (await marks.count()) === 0 ? 'good' : await marks.getAttribute('data-tone');
    note(readings, site, 'service', tone ?? '');
  }
  if (readings.headlines.sites === undefined) return incidents;
  await visit('all-sites', 'All sites');
  await readTable('all sites');
  await readVerdict('all sites');
  await page.getByRole('button', { name: /^Switch site/ }).click();
  for (const site of sites)
    note(
      readings,
      site,
      'switcher',
      await toneIn(page.getByRole('option', { name: new RegExp(`^${site} `) })),
    );
  const own = page.getByRole('option', { name: /This computer/ });
  readings.isGreen['own row of the switcher'] = (await toneIn(own)) === 'good';
  await page.keyboard.press('Escape');
  return incidents;
}
