// The manual as the workflow publishes it: below a path, on a static server. test/desktop has it as Help.

import { execFile } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { Browser, Page } from 'playwright';
import { preview, type PreviewServer } from 'vite';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { anchorOf } from '../../build/manual/pages.ts';
import { axeFindings } from './flows/accessibility.ts';
import { searchManual, untilInteractive } from './flows/manual.ts';
import { browserMissing, launchBrowser } from './support/browser.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const folder = `${root}dist/test-manual`;
const outDir = `${folder}/main/manual`;
const base = '/syncer/';
const missing = browserMissing();

let server: PreviewServer | undefined;
let browser: Browser | undefined;
let site: string;
let page: Page;
let problems: string[] = [];

beforeAll(async () => {
  if (missing !== undefined) return;
  const options = ['--base', base, '--source-url', 'https://source.example'];
  await promisify(execFile)(process.execPath, [`${root}build/manual/run.ts`, folder, ...options]);
  server = await preview({
    configFile: false,
    appType: 'mpa',
    base,
    build: { outDir },
    preview: { host: '127.0.0.1', port: 0 },
  });
  site = server.resolvedUrls!.local[0]!;
  browser = await launchBrowser();
}, 600_000);

afterAll(async () => {
  await browser?.close();
  await server?.close();
});

beforeEach(async ({ skip }) => {
  skip(missing !== undefined, missing);
  problems = [];
  page = await browser!.newPage();
  page.on('pageerror', ({ message }) => problems.push(message));
  page.on('console', (message) => {
    if (message.type() === 'error') problems.push(message.text());
  });
  await page.route(
    ({ href }) => !href.startsWith(site),
    (route) => {
      problems.push(`a request to ${route.request().url()}`);
      return route.abort();
    },
  );
  return () => page.close();
});

afterEach(() => {
  expect(problems).toEqual([]);
});

async function open(path: string): Promise<void> {
  await page.goto(site + path);
  await untilInteractive(page);
}

it.each([
  ['', 'WEBHOOK', 'Webhook'],
  ['', 'restore backup', 'Backup and restore'],
  ['zh-CN/', 'ｗｅｂｈｏｏｋ', 'Webhook'],
  ['zh-CN/', '首次启动', '首次启动'],
  // Two words without a space, and in another order than in the heading.
  ['zh-CN/', '恢复备份', '备份与恢复'],
])('searches /%s for “%s” with the keyboard', async (home, query, heading) => {
  await open(home);
  await searchManual(page, query);
  await page.waitForURL(new RegExp(`${base}${home}\\w+/[\\w-]+.html#`));
  expect(decodeURI(new URL(page.url()).hash)).toBe(`#${anchorOf(heading)}`);
});

it('stays on the page when the language or the theme changes', async () => {
  await open('guides/rules.html');
  await page.getByRole('button', { name: 'Language' }).press('Enter');
  await page.getByRole('link', { name: '简体中文' }).click();
  await page.getByRole('heading', { level: 1, name: '规则' }).waitFor();
  const scheme = () => page.evaluate('getComputedStyle(document.body).colorScheme');
  expect(await scheme()).toBe('light');
  await page.getByRole('switch').click();
  await page.reload();
  expect(await scheme()).toBe('dark');
});

it.each(['', 'zh-CN/guides/rules.html'])('shows /%s at 700 px, and passes axe', async (path) => {
  await page.setViewportSize({ width: 700, height: 800 });
  await open(path);
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(700);
  expect(await axeFindings(page)).toEqual([]);
});

it('has no inline script or style, which Help would refuse', () => {
  const inline = globSync('**/*.html', { cwd: outDir }).filter((file) =>
    /<style|<[^<>]* style=|<script(?![^>]* src=)/.test(readFileSync(`${outDir}/${file}`, 'utf8')),
  );
  expect(inline).toEqual([]);
});
