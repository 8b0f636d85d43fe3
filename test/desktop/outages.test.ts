// Each kind of failure in a pool of a hub and three edges behind NAT, and the first line of All sites on a workstation.

import path from 'node:path';
import { expect, inject, it, type TestContext } from 'vitest';
import { askJson, createEdgeNetwork, joinAll } from '../network/edge-sites.ts';
import { poll } from '../support/poll.ts';
import { button, navigate } from '../ui/flows/managing.ts';
import { startScreen } from './screen.ts';
import { timeoutMs } from './shell.ts';
import { spawnShell } from './spawned-shell.ts';
import { describeShell, usedSettings } from './stage.ts';

async function startPool(context: TestContext, isDialable: boolean) {
  const runtime = inject('runtime');
  if ('missing' in runtime) return context.skip(runtime.missing);
  const { internet, start } = createEdgeNetwork(context);
  const hubHost = internet.addHost();
  const routers = [1, 2, 3].map(() => internet.addRouter());
  const [hub, ...edges] = await Promise.all([
    start('hub', hubHost),
    ...routers.map((router, at) => start(`lab-${at + 1}`, router.addHost())),
  ]);
  await joinAll(hub, edges);
  const office = isDialable ? undefined : internet.addRouter();
  const host = office?.addHost() ?? internet.addHost();
  const screen = await startScreen();
  context.onTestFinished(() => screen.close());
  const shell = await spawnShell(screen, {
    command: [runtime.executable, path.join(inject('built'), 'main')],
    host,
    config: 'clusterName: ops\nregistry: { kind: none }\n',
    settings: usedSettings,
  });
  context.onTestFinished(() => shell.close());
  const page = await shell.window();
  await page.waitForURL(/all-sites/);
  await navigate(page, 'Peers');
  const { code } = await askJson<{ code: string }>(hub, 'invite');
  await page.locator('main form').getByRole('textbox').fill(code);
  await button(page, /^Join/).click();
  await navigate(page, 'All sites');
  await page
    .getByText(/are in your pool, and have not granted access/)
    .waitFor({ timeout: timeoutMs });
  for (const site of [hub, ...edges])
    await poll(() => askJson(site, 'managers allow ops --role admin --yes'), timeoutMs, 1_000);
  return { internet, hub, hubHost, edges, routers, page, workstation: office ?? host };
}

type End = () => unknown;

describeShell('All sites in an outage', () => {
  it.for([true, false])(
    'names the cause first, at a workstation that is dialable: %s',
    { timeout: 1_200_000 },
    async (isDialable, context) => {
      const { internet, hub, hubHost, edges, routers, page, workstation } = await startPool(
        context,
        isDialable,
      );
      const [lab, other] = [edges[0]!, edges[1]!];
      const headline = () => page.getByRole('heading', { level: 1 }).innerText();
      const shows = (text: string): Promise<void> =>
        expect
          .poll(async () => (await headline()).replaceAll(/\d+:\d\d/g, 'TIME'), {
            timeout: 2 * timeoutMs,
          })
          .toBe(text);
      const setFaults = (faults: object) =>
        fetch(`${other.url}/lab/faults`, { method: 'PUT', body: JSON.stringify(faults) });
      const killRegistry = async (): Promise<End> => {
        await setFaults({ hangShare: 1 });
        return () => setFaults({ clear: true });
      };
      const unreachable =
        'hub is unreachable from this computer since TIME, so the state of 3 edges is unknown';
      const apart = 'so 3 edges cannot reach each other';
      const offline = `hub is offline since TIME, ${apart}`;

      /** Each begins a failure. The headlines are those of a dialable workstation, and of one behind NAT. */
      const cases: Record<string, readonly [() => End | Promise<End>, string, string?]> = {
        'dead-hub': [() => internet.disconnect(hubHost), offline, unreachable],
        'dead-edge': [() => internet.disconnect(routers[0]!), 'lab-1 is offline since TIME'],
        'cut-line': [
          () => internet.block(routers[0]!, hubHost),
          'The connection between lab-1 and hub is down since TIME',
          'lab-1 is offline since TIME',
        ],
        'dead-registry': [killRegistry, 'The registry of lab-2 does not answer'],
        'crashed-hub': [
          () => hub.daemon.stop('SIGKILL').then(() => () => hub.start()),
          offline,
          'hub refuses connections since TIME, so the state of 3 edges is unknown',
        ],
        'stopped-edge': [
          () => lab.daemon.stop().then(() => () => lab.start()),
          'lab-1 was stopped at TIME',
        ],
        'stopped-hub': [
          () => hub.daemon.stop().then(() => () => hub.start()),
          `hub was stopped at TIME, ${apart}`,
        ],
        pause: [() => lab.ask('pause').then(() => () => lab.ask('resume')), 'lab-1 is paused'],
        'cut-off': [
          () => internet.disconnect(workstation),
          'This computer is cut off from all sites since TIME',
          unreachable,
        ],
      };
      for (const [name, [begin, ofDialable, behindNat = ofDialable]] of Object.entries(cases)) {
        await shows('All 4 sites are in sync');
        const end = await begin();
        await shows(isDialable ? ofDialable : behindNat);
        const incidents = page.locator('[aria-labelledby=incidents] li');
        await expect.poll(() => incidents.count(), { message: name }).toBe(1);
        await end();
      }

      await shows('All 4 sites are in sync');
      await killRegistry();
      internet.disconnect(routers[0]!);
      await shows('lab-1 is offline since TIME');
      await page
        .getByText('Also: The registry of lab-2 does not answer.')
        .waitFor({ timeout: timeoutMs });
    },
  );
});
