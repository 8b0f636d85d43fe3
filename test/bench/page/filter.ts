// Measures the time from typing a filter until its rows are drawn.

import type { Page } from 'playwright';
import { distribution, type Distribution } from '../statistics.ts';

export type FilterTimes = Distribution & { readonly p95: number };

/** Types each text at once. It must occur in its first row, and not in the first row of the text before. */
export async function measureFilters(page: Page, texts: readonly string[]): Promise<FilterTimes> {
  const times: number[] = [];
  for (const text of texts) times.push(await page.evaluate<number>(filterOnce(text)));
  const sorted = times.toSorted((left, right) => left - right);
  const p95 = sorted[Math.ceil(sorted.length * 0.95) - 1] ?? Number.NaN;
  return { ...distribution(times), p95: Math.round(p95 * 10) / 10 };
}

/** Runs in the page. */
function filterOnce(text: string): string {
  return `new Promise((resolve, reject) => {
    const wanted = ${JSON.stringify(text)};
    const isShown = () => document.querySelector('[role=row][data-index="0"]')?.textContent.includes(wanted);
    if (isShown()) reject(new Error('the rows for ' + wanted + ' are there before it is typed'));
    const input = document.querySelector('[data-filter]');
    const startMs = performance.now();
    input.value = wanted;
    input.dispatchEvent(new Event('input', { bubbles: true }));
    const look = () => {
      if (isShown()) resolve(performance.now() - startMs);
      else if (performance.now() - startMs > 60_000) reject(new Error('no rows for ' + wanted));
      else requestAnimationFrame(look);
    };
    requestAnimationFrame(look);
  })`;
}
