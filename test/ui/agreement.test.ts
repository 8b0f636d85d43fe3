// After each failure of a real pool, every page, the tray, the notifications and the commands tell the same: at the
// manager, at the hub and at an edge, as far as they run.

import type { Browser, Page } from 'playwright';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Site } from '../e2e/sites.ts';
import { askSyncer } from '../support/run-syncer.ts';
import { poll } from '../support/poll.ts';
import { ensurePage } from '../web/page.ts';
import { browserMissing, launchBrowser, shortVisitFlags } from './support/browser.ts';
import { hear, run, startHubPool, type HubPool } from './support/hub-pool.ts';
import { readForScripts, readWindow, readWithoutWindow, withWebhook } from './support/readings.ts';

interface Case {
  readonly name: string;
  readonly fail: () => Promise<unknown>;
  readonly mend?: () => Promise<unknown>;
  /** What every headline says. A site without reports, and the failing one, have words of their own for it. */
  readonly cause: RegExp;
  /** The site at fault, and its tone wherever another site shows it. */
  readonly blamed?: readonly [site: string, tone: string];
  /** Whether other sites may look anything but fine or unknown. */
  readonly isShared?: boolean;
  /** No other site can be asked. */
  readonly isOnlyAtManager?: boolean;
  /** What else is true meanwhile. */
  readonly also?: () => Promise<unknown>;
}

const patienceMs = 60_000;
const missing = browserMissing();
let pool: HubPool;
let browser: Browser;
const pages = new Map<number, Page>();
const stopped = new Set<Site>();

async function stop(site: Site, signal: NodeJS.Signals): Promise<void> {
  stopped.add(site);
  await pages.get(site.daemon.pid)?.context().close();
  await site.daemon.stop(signal);
  if (site === pool.hub) await pool.setLineToHub('cut');
}

async function startAgain(): Promise<void> {
  await pool.setLineToHub('whole');
  for (const site of stopped) await site.startAgain();
  stopped.clear();
}

async function register(site: Site, serviceName: string, count = 1): Promise<void> {
  const id = await site.applications.service({ serviceName });
  for (let port = 1; port <= count; port += 1) {
    const host = `203.0.113.${pool.all.indexOf(site) + 1}`;
    await site.applications.instance(id, {
      endpoints: [`rest://${host}:${serviceName.length}00${port}`],
    });
  }
}

const said = async ({ dataDir }: Site, line: string): Promise<string> =>
  (await askSyncer(dataDir, line.split(' '))).out.replaceAll(/\s+/g, ' ');

const cases: readonly Case[] = [
  {
    name: 'fallback copies, in use and withheld',
    async fail() {
      const rules = ['stock', 'reviews'].map((service) => ({
        match: { service },
        action: 'include',
        reserve: 1,
      }));
      await run(pool.manager, `config set rules.import=${JSON.stringify(rules)} --yes`);
      await register(pool.manager, 'reviews');
      for (const service of ['reviews', 'stock']) await register(pool.otherEdge, service);
      await expect.poll(() => run(pool.manager, 'instances')).toContain('203.0.113.4:5001');
    },
    cause: /in sync with (all )?3 sites|All 4 sites are in sync/i,
  },
  {
    name: 'a stopped hub',
    fail: () => stop(pool.hub, 'SIGTERM'),
    mend: startAgain,
    cause: /shanghai was stopped at [\d:]+, so 2 edges cannot reach each other/,
    blamed: ['shanghai', 'bad'],
    async also() {
      for (const site of [pool.manager, pool.edge])
        expect(await said(site, 'query payments')).toContain('shanghai was stopped at');
      const found = JSON.parse(await run(pool.manager, 'query payments --json'));
      expect(found).toMatchObject({ answers: [{ cluster: 'edge-2' }], silent: ['shanghai'] });
      const advice = await said(pool.edge, 'doctor peers relays');
      expect(advice).not.toContain('TLS');
    },
  },
  {
    name: 'a killed hub',
    fail: () => stop(pool.hub, 'SIGKILL'),
    mend: startAgain,
    cause: /shanghai is offline since [\d:]+, so 2 edges cannot reach each other/,
    blamed: ['shanghai', 'silent'],
  },
  {
    name: 'a killed edge',
    fail: () => stop(pool.edge, 'SIGKILL'),
    mend: startAgain,
    cause: /lab-1 is offline since/,
    blamed: ['lab-1', 'silent'],
  },
  {
    name: 'a hub that its edges cannot connect to',
    fail: () => pool.setLineToHub('cut'),
    mend: () => pool.setLineToHub('whole'),
    cause: /shanghai has no connection to 2 sites|connection between lab-1 and shanghai is down/,
    blamed: ['shanghai', 'silent'],
    isShared: true,
  },
  {
    name: 'another program at the address of the hub',
    fail: () => pool.setLineToHub('garbled'),
    mend: () => pool.setLineToHub('whole'),
    cause: /TLS handshake between .*shanghai.* fails|shanghai has no connection to 2 sites/,
    blamed: ['shanghai', 'silent'],
    isShared: true,
  },
  {
    name: 'a registry that is down',
    fail: () => pool.edge.registry.faults({ errorShare: 1, errorStatus: 503 }),
    mend: () => pool.edge.registry.faults({ clear: true }),
    cause: /registry (of lab-1 )?(does not answer|has a problem|cannot be read)/,
    blamed: ['lab-1', 'bad'],
  },
  {
    name: 'a pause',
    fail: () => run(pool.edge, 'pause'),
    mend: () => run(pool.edge, 'resume --yes'),
    cause: /lab-1 (has|is) paused|import is paused/i,
    blamed: ['lab-1', 'paused'],
    isShared: true,
  },
  {
    name: 'held removals',
    async fail() {
      await pool.edge.registry.restart({ emptyData: true, downMs: 500 });
      await poll(
        async () => (await run(pool.edge, 'stop-waiting --yes')).includes('has ended') || undefined,
        patienceMs,
        500,
      );
    },
    mend: () => pool.edge.applications.reviveLost(),
    cause: /removals? .*(wait|held)|still list instances|sites need you/,
    blamed: ['lab-1', 'held'],
    isShared: true,
  },
  {
    name: 'the loss of all other sites',
    fail: () =>
      Promise.all([pool.hub, pool.edge, pool.otherEdge].map((one) => stop(one, 'SIGKILL'))),
    cause: /shanghai refuses connections since/,
    blamed: ['shanghai', 'silent'],
  },
];

/** By the tone of the site at fault. */
const overalls: Record<string, string> = { none: 'in-sync', paused: 'paused', held: 'holding' };

async function expectScriptsToAgree(site: Site, { blamed }: Case) {
  const tone = blamed?.[1] ?? 'none';
  const { code, overall, sentence } = await readForScripts(site);
  const label = `${site.cluster}: ${overall}, ${sentence}`;
  // Only a site without its registry knows nothing.
  expect(overall === 'unknown' && site.cluster === blamed?.[0] ? 'degraded' : overall, label).toBe(
    overalls[tone] ?? 'degraded',
  );
  if (tone !== 'none' && blamed?.[0] !== site.cluster)
    expect(sentence, label).not.toMatch(/^In sync with \d+ sites?\b/);
  const needsPerson = tone !== 'none' && tone !== 'paused';
  expect(code !== 0, `status --check at ${label}`).toBe(needsPerson);
  const isWarned = /^syncer_condition.*severity="(?!info)/m.test(await pool.metricsOf(site));
  expect(isWarned, `metrics at ${label}`).toBe(needsPerson);
}

async function pageOf(site: Site): Promise<Page> {
  const known = pages.get(site.daemon.pid);
  if (known !== undefined) return known;
  const page = await (await browser.newContext({ locale: 'en-GB' })).newPage();
  page.setDefaultTimeout(15_000);
  await page.goto((await run(site, 'ui')).trim());
  pages.set(site.daemon.pid, page);
  return page;
}

async function expectAgreement(site: Site, { cause, blamed, isShared }: Case, page?: Page) {
  const readings = await readWithoutWindow(site);
  const incidents = page && (await readWindow(page, readings));
  const at = (place: string): string => `${place} at ${site.cluster}`;
  for (const [place, headline] of Object.entries(readings.headlines))
    expect(headline, at(place)).toMatch(cause);
  for (const [place, isGreen] of Object.entries(readings.isGreen))
    expect(isGreen, `green tick of ${at(place)}`).toBe(blamed === undefined);
  expect(Object.keys(readings.tones)).toHaveLength(pool.all.length - 1);
  for (const [other, byPlace] of Object.entries(readings.tones)) {
    const tones = [...new Set(Object.values(byPlace))];
    const label = `${at(other)}: ${JSON.stringify(byPlace)}`;
    if (other === blamed?.[0]) expect(tones, label).toEqual([blamed[1]]);
    else if (isShared === true) expect(tones, label).toHaveLength(1);
    else expect([['fine'], ['unknown']], label).toContainEqual(tones);
  }
  const count = blamed === undefined ? 0 : 1;
  // A pause is intended, and so no news.
  expect(readings.notices, at(`notifications ${readings.notices.join('; ')}`)).toHaveLength(
    blamed?.[1] === 'paused' ? 0 : count,
  );
  if (incidents === undefined) return;
  expect(incidents.overview, at(`incidents ${incidents.overview?.join('; ')}`)).toHaveLength(count);
  expect(incidents.activity, at('activity')).toEqual(incidents.overview);
}

/** Each site notices a failure in its own time. Rejects with the last disagreement. */
const settled = (check: () => Promise<unknown>) =>
  poll(async () => (await check(), true), patienceMs, 1_000);

describe.skipIf(missing !== undefined).each([
  { size: 4, failures: cases, cause: /beijing is cut off from all sites/, site: '' },
  { size: 2, failures: [], cause: /shanghai is unreachable from beijing/, site: 'shanghai' },
] as const)(
  `what $size sites show${missing === undefined ? '' : ` (skipped: ${missing})`}`,
  ({ size, failures, cause, site: blamed }) => {
    beforeAll(async () => {
      stopped.clear();
      ensurePage();
      [pool, browser] = await Promise.all([startHubPool(size), launchBrowser(shortVisitFlags)]);
      await register(pool.all.at(-1)!, 'payments');
      if (size === 4) await register(pool.edge, 'orders', 3);
      for (const site of pool.all)
        await settled(async () => expect(await run(site, 'services')).toContain('payments'));
    }, 240_000);

    afterAll(async () => {
      await browser.close();
      await pool.close();
    });

    async function agreeAfter(one: Case): Promise<void> {
      await settled(async () => {
        for (const { state, managed } of await Promise.all(pool.all.map(hear))) {
          expect(state.summary?.conditions).toEqual([]);
          expect(state.peers?.peers.filter(({ link }) => link === 'connected')).toHaveLength(
            size - 1,
          );
          expect(managed.filter(({ connected }) => !connected)).toEqual([]);
        }
      });
      try {
        await one.fail();
        const sites = pool.all
          .slice(0, one.isOnlyAtManager ? 1 : 3)
          .filter((site) => !stopped.has(site));
        for (const site of sites) await settled(() => expectAgreement(site, one));
        for (const site of sites)
          await settled(async () => expectAgreement(site, one, await pageOf(site)));
        for (const site of sites) await settled(() => expectScriptsToAgree(site, one));
        if (one.also) await settled(one.also);
        if (one.blamed !== undefined && one.blamed[1] !== 'paused')
          await withWebhook(pool.manager, (standing) =>
            settled(async () => expect(standing(), 'webhook').toMatch(one.cause)),
          );
      } finally {
        await one.mend?.();
      }
    }

    // To the manager, frozen sites are the same as a network that drops its packets.
    it('agrees after the silence of all other sites', { tags: 'posix' }, async () => {
      const signal = (name: NodeJS.Signals) => async () => {
        for (const site of pool.all.slice(1)) site.daemon.signal(name);
      };
      const [fail, mend] = [signal('SIGSTOP'), signal('SIGCONT')];
      await agreeAfter({
        name: '',
        fail,
        mend,
        cause,
        blamed: [blamed, 'silent'],
        isOnlyAtManager: true,
      });
    });

    it.each<Case>(failures)('agrees after $name', agreeAfter);
  },
);
