// Asks one site each question, and times the answers.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { devNull } from 'node:os';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as wait } from 'node:timers/promises';
import type { Browser } from 'playwright';
import { cleanEnvironment } from '../../support/clean-environment.ts';
import { waitForContent } from '../../ui/flows/pages.ts';
import { program } from '../measured-daemon.ts';
import { processorMs } from '../process-load.ts';
import { distribution, round } from '../statistics.ts';
import { pagesAt, type ApiQuestion } from './questions.ts';
import type { AskedSite } from './sites.ts';

export interface Timing {
  /** The median. */
  readonly ms: number;
  /** The first try, which may find nothing prepared. */
  readonly firstMs: number;
  /** The longest that the daemon kept `/healthz` waiting meanwhile. */
  readonly busyMs: number;
}

/** The command `syncer` of the npm package. */
const launcher = path.join(path.dirname(program), 'launch.mjs');
const healthPauseMs = 20;
/** These never end, so their first item counts. */
const endless = ['watchState', 'watchManagedSites'];

/** Runs a command in turns with an empty Node program, so that a change in the machine's speed affects both alike. */
export async function timeCommand(
  site: AskedSite,
  words: readonly string[],
  turns: number,
): Promise<Timing & { readonly emptyMs: number }> {
  const empty: number[] = [];
  const timing = await timed(site, turns, async () => {
    empty.push(await wallMs([devNull], {}));
    return wallMs(
      [launcher, ...words],
      words.includes('--url') ? { SYNCER_TOKEN: site.token } : {},
    );
  });
  return { ...timing, emptyMs: distribution(empty).p50 };
}

async function wallMs(words: readonly string[], variables: object): Promise<number> {
  const startMs = performance.now();
  const child = spawn(process.execPath, words, { env: { ...cleanEnvironment(), ...variables } });
  child.stdout.resume();
  const [error, [code]] = await Promise.all([text(child.stderr), once(child, 'close')]);
  // `diff` and `doctor` report a finding with 1.
  if (code > 1) throw new Error(`${words.join(' ')} ended with ${code}: ${error}`);
  return performance.now() - startMs;
}

export async function timeRequest(
  site: AskedSite,
  { method, body }: Pick<ApiQuestion, 'method' | 'body'>,
  turns: number,
): Promise<Timing & { readonly processorMs: number }> {
  const { pid } = site.measured.daemon;
  let usedMs = 0;
  const timing = await timed(site, turns, async () => {
    const [startMs, startProcessorMs] = [performance.now(), processorMs(pid)];
    const response = await fetch(`${site.url}api/${method}`, {
      method: 'POST',
      headers: { authorization: `Bearer ${site.token}`, 'content-type': 'application/json' },
      body: JSON.stringify(body),
    });
    if (!response.ok) throw new Error(`${method}: ${await response.text()}`);
    for await (const _ of response.body ?? []) if (endless.includes(method)) break;
    usedMs += processorMs(pid) - startProcessorMs;
    const ms = performance.now() - startMs;
    // A person's pause, which the start of a command has anyway. The daemon delays who asks without one.
    await wait(Math.min(ms, 500));
    return ms;
  });
  return { ...timing, processorMs: round(usedMs / turns) };
}

/** Times the load of the window, and then the way to each page, from one that asks the daemon little. */
export async function timePages(
  browser: Browser,
  site: AskedSite,
  turns: number,
): Promise<{ readonly load: Timing; readonly pages: Record<string, Timing> }> {
  await using context = await browser.newContext({ viewport: { width: 1280, height: 800 } });
  const page = await context.newPage();
  await page.goto((await site.measured.control.call('makeUiLink', { role: '' })).url);
  const load = await timed(site, turns, async () => {
    await page.goto('about:blank');
    const startMs = performance.now();
    await page.goto(site.url, { waitUntil: 'commit' });
    // The page that asks for a token has none.
    await page.getByRole('navigation').first().waitFor();
    await waitForContent(page);
    return performance.now() - startMs;
  });
  const show = async (address: string): Promise<void> => {
    const former = await page.locator('main h1').elementHandle();
    await page.evaluate(`location.hash = '#/${address}'`);
    await former.waitForElementState('hidden');
    await waitForContent(page);
  };
  const pages: Record<string, Timing> = {};
  for (const address of pagesAt(site)) {
    pages[address] = await timed(site, turns, async () => {
      await show('move');
      const startMs = performance.now();
      await show(address);
      return performance.now() - startMs;
    });
  }
  return { load, pages };
}

/** `ask` returns its own time. */
async function timed(site: AskedSite, turns: number, ask: () => Promise<number>): Promise<Timing> {
  const samples: number[] = [];
  const done = new AbortController();
  const busy = longestWaitMs(site.healthUrl, done.signal);
  try {
    while (samples.length < turns) samples.push(await ask());
  } finally {
    done.abort();
  }
  return { ms: distribution(samples).p50, firstMs: round(samples[0]!), busyMs: round(await busy) };
}

async function longestWaitMs(url: string, done: AbortSignal): Promise<number> {
  let longestMs = 0;
  while (!done.aborted) {
    const startMs = performance.now();
    await (await fetch(url)).arrayBuffer();
    longestMs = Math.max(longestMs, performance.now() - startMs);
    await wait(healthPauseMs);
  }
  return longestMs;
}
