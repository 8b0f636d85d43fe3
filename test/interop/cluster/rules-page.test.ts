// Rules are changed on the page of a following replica. The plan has to say what then happens, under every leader, and the
// comments in the files have to stay. Real daemons, real etcd, a real browser.
// @module-tag etcd

import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { readRegistry } from '../../support/checker/read-registry.ts';
import { startDaemon } from '../../support/daemon.ts';
import { hasLeader, isWhole, prepareSites, type ReplicaSite } from '../../support/replica-sites.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import { flowPatienceMs } from '../../ui/flows/flows.ts';
import { browserMissing, launchBrowser } from '../../ui/support/browser.ts';
import { ensurePage } from '../../web/page.ts';
import { syncer } from '../../web/ui-session.ts';

const settings = `canary: { everySeconds: 0 }
rules:
  export:
    # Not ready.
    - match: { service: 'lab-*' }
      action: exclude
    # The bank.
    - match: { service: payments }
      action: include
      to: [shanghai] # by contract
`;

const endpointsAt = ({ registry }: ReplicaSite) =>
  expect.poll(
    async () => (await readRegistry(registry.url)).instances.flatMap(({ endpoints }) => endpoints),
    { timeout: flowPatienceMs, interval: 250 },
  );

it(
  'applies what the plan shows, for all three replicas',
  { timeout: 600_000 },
  async ({ skip }) => {
    skip(browserMissing() !== undefined, browserMissing());
    ensurePage();
    const sites = await prepareSites(['beijing', 'shanghai']);
    onTestFinished(() => sites.stop(), 120_000);
    const [site, farSite] = sites.sites as [ReplicaSite, ReplicaSite];
    const far = await startDaemon({
      cluster: 'shanghai',
      registries: [farSite.registry.url],
      flags: ['--profile', 'local'],
    });
    onTestFinished(async () => {
      await far.stop();
    }, 120_000);
    const dataDirOf = (node: string): string => site.machines.get(node)!.dataDir;
    const nodes = [...site.machines.keys()];
    await Promise.all(
      nodes.map((node) => {
        writeFileSync(`${dataDirOf(node)}.yaml`, settings);
        const flags = ['--config', `${dataDirOf(node)}.yaml`, '--ui-addr', '127.0.0.1:0'];
        return sites.startReplica(site, node, { join: [far.gossip], flags });
      }),
    );
    await isWhole(site);
    const [payments, stock] = ['rest://10.1.7.1:8080', 'rest://192.168.8.40:9000'];
    for (const [{ applications }, serviceName, endpoint] of [
      [site, 'payments', payments],
      [farSite, 'stock', stock],
    ] as const) {
      await applications.instance(await applications.service({ serviceName }), {
        endpoints: [endpoint],
      });
    }
    await endpointsAt(farSite).toContain(payments);
    await endpointsAt(site).toContain(stock);
    const leader = await hasLeader(site);
    const [follower = '', third = ''] = nodes.filter((node) => node !== leader);

    const browser = await launchBrowser();
    onTestFinished(() => browser.close());
    const page = await browser.newPage({ locale: 'en-GB' });
    page.setDefaultTimeout(flowPatienceMs);
    const show = async (node: string, address: string): Promise<void> => {
      await page.goto(await syncer(dataDirOf(node), 'ui'));
      await page.locator('main h1').waitFor();
      await page.evaluate(`location.hash = '#/${address}'`);
    };

    // A rule is moved, and addresses are rewritten.
    await show(follower, 'rules');
    await page.getByRole('button', { name: /^Rule 1: drag/ }).press('ArrowDown');
    await page.getByRole('radiogroup').getByText('YAML').click();
    const field = page.locator('textarea');
    const rewrite =
      'import:\n    # Behind a NAT.\n    - action: include\n      endpoints: [{ from: 192.168.8.0/24, to: 10.91.8.0/24 }]';
    await field.fill((await field.inputValue()).replace('import: []', rewrite));
    await page
      .getByRole('listitem')
      .filter({ hasText: /stock.*192\.168\.8\.40:9000.*10\.91\.8\.40:9000/s })
      .waitFor();
    await page.getByRole('button', { name: 'Apply 2 changes' }).click();
    await endpointsAt(site).toContain('rest://10.91.8.40:9000');
    expect(readFileSync(`${dataDirOf(follower)}.yaml`, 'utf8')).toMatch(
      /^canary[^]*# The bank[^]*# by contract[^]*# Not ready[^]*# Behind a NAT/,
    );

    // The command line has the same plan.
    const typo = `${dataDirOf(third)}-typo.yaml`;
    writeFileSync(
      typo,
      'export: [{ match: { service: payments }, action: include, to: [shangai] }]',
    );
    const said = (await askSyncer(dataDirOf(third), ['plan', '--rules', typo])).out.replaceAll(
      /\s+/g,
      ' ',
    );
    expect(said).toMatch(
      /No site is called shangai.*Did you mean shanghai\?.*shanghai loses 1 service.*1 → none left/,
    );

    // Another replica shows the rules of the site with its own comments, and stops sharing a service.
    await show(third, 'rules?tab=yaml');
    await expect
      .poll(() => field.inputValue(), { timeout: flowPatienceMs })
      .toMatch(/# The bank[^]*# Not ready[^]*10\.91\.8\.0/);
    await field.fill((await field.inputValue()).replace('to: [shanghai]', 'except: [shanghai]'));
    await page.getByText('none left').waitFor();
    await page.getByLabel('This removes at most 1 copy. Type 1 to confirm.').fill('1');
    await page.keyboard.press('Enter');
    await endpointsAt(farSite).not.toContain(payments);

    expect(await askSyncer(dataDirOf(leader), ['replicas', 'transfer-leader'])).toMatchObject({
      code: 0,
    });
    // Registered after all that the new leader could export by mistake.
    const later = 'rest://10.1.7.2:8080';
    await site.applications.instance(await site.applications.service({ serviceName: 'later' }), {
      endpoints: [later],
    });
    await endpointsAt(farSite).toContain(later);
    await endpointsAt(farSite).not.toContain(payments);

    await show(await hasLeader(site), 'services?text=payments');
    await page.getByRole('gridcell', { name: 'Left out' }).click();
    await page.getByRole('button', { name: 'Sharing at shanghai' }).click();
    await page.getByRole('menuitem', { name: /^Share with shanghai/ }).click();
    await page.getByRole('dialog').getByText('shanghai gains 1 service').waitFor();
    await page.getByRole('button', { name: 'Share', exact: true }).click();
    await endpointsAt(farSite).toContain(payments);
  },
);
