// The Debian package under a real systemd. After the set-up, the machine's shell only causes faults and observes: all
// else goes through the manager. Each test of a group continues the last.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { setupLine } from '../../../proto/setup/setup-line.ts';
import { call, copyIn, listen, namedServer, openCall, register } from '../../calls/calls.ts';
import { skipNote } from '../../support/missing.ts';
import { releasedMissing } from '../../support/released-program.ts';
import { buildPackage, releasedPackage } from './artifacts.ts';
import { eventually, startManagedMachine, type ManagedMachine } from './managed-machine.ts';
import { limitMs, machineAddress, machineUnavailable } from './virtual-machine.ts';

const skipped = skipNote(
  process.env.TEST_NIGHTLY === '1'
    ? (machineUnavailable() ?? releasedMissing())
    : 'it needs TEST_NIGHTLY=1',
);

let packages: Readonly<Record<string, string>>;
let site: ManagedMachine;

const shell = (line: string) => site.machine.run(line);
const install = (name: string) => shell(`sudo apt-get install --yes /srv/${name}`);
const property = (name: string) => shell(`systemctl show --value --property ${name} syncer`);
const processes = () => shell('ps -u syncer -o comm= || true');
const signalDaemon = (name: string) =>
  shell(`sudo systemctl kill --kill-who=main -s ${name} syncer`);
const invitation = async (): Promise<string> => (await site.manage('invite')).code;

/** Returns a function that reads what the journal gets from now on. */
function followJournal(): () => string {
  const { length } = site.machine.journal;
  return () => site.machine.journal.slice(length);
}

async function expectWorking(): Promise<void> {
  await site.addInstances();
  await site.expectInSync();
  await eventually(() => site.manage('status --at lab-3')).toBeDefined();
  await eventually(() => property('ActiveState')).toBe('active');
}

function useNewMachine(): void {
  const stops: (() => unknown)[] = [];
  beforeAll(async () => {
    site = await startManagedMachine(packages, (stop) => stops.unshift(stop));
    await site.addInstances();
  }, 3 * limitMs);
  beforeEach(({ onTestFailed }) => {
    onTestFailed(() => console.error(site.machine.journal.slice(-10_000)));
  });
  afterAll(async () => {
    for (const stop of stops) await stop();
  });
}

describe.skipIf(skipped !== '')(`a Debian machine${skipped}`, () => {
  beforeAll(async () => {
    const folder = await mkdtemp(join(tmpdir(), 'syncer-package-'));
    packages = {
      'new.deb': await buildPackage('deb-headless', folder),
      'old.deb': await releasedPackage('deb-headless'),
    };
    return () => rm(folder, { recursive: true });
  }, 3 * limitMs);

  describe('that is new', () => {
    useNewMachine();

    it('is set up with the line of “Add a machine”', async () => {
      await install('new.deb');
      const { cluster: name, registry } = site.lab;
      await shell(
        setupLine({ name, registry: registry.url, code: await invitation(), manager: 'ops' }),
      );
      expect(await property('UnitFileState')).toBe('enabled');
      await expectWorking();
    });

    it('is ready again after a restart by its manager', async () => {
      const pid = await property('MainPID');
      await site.manage(`config set --at lab-3 rpc.bind=${machineAddress}:30191 --yes`);
      await site.manage('restart --at lab-3 --yes');
      await eventually(() => shell('sudo ls /var/lib/syncer')).not.toContain('trial.json');
      await expectWorking();
      expect(await property('StatusText')).toBe('ready');
      expect(await property('MainPID')).toBe(pid);
    });

    it('waits for a network that comes minutes after a reboot', async () => {
      const journal = followJournal();
      await shell('sudo systemd-run --on-active=2 --timer-property=AccuracySec=1 systemctl reboot');
      site.machine.setCable('off');
      await eventually(journal).toMatch(
        /not an address of the syncer’s machine.*Scheduled restart.*not an address of the syncer’s machine/s,
      );
      expect(journal()).not.toContain('Started syncer.service');
      site.machine.setCable('on');
      await expectWorking();
    });

    it('loses no decision and doubles no copy in a power cut', async () => {
      await site.manage('config set --at lab-3 log.level=debug --yes');
      await site.addInstances();
      await site.expectInSync();
      await site.addInstances();
      await site.machine.cutPower();
      await site.machine.powerOn();
      await expectWorking();
      expect(await shell('sudo cat /etc/syncer/syncer.yaml')).toContain('debug');
    });

    it('replaces a frozen daemon', async () => {
      expect(await property('NRestarts')).toBe('0');
      const journal = followJournal();
      await signalDaemon('STOP');
      await expectWorking();
      expect(journal()).toContain('Watchdog timeout');
      expect(await property('NRestarts')).toBe('1');
    });

    it('keeps a call open across kill -9', async () => {
      const orders = await listen(namedServer('orders'), site.ownAddress);
      await register(site.lab.applications, 'orders', orders);
      await site.expectInSync();
      await site.manage('calls request lab-3 --service orders --yes');
      await site.manage('calls allow ops --at lab-3 --service orders --yes');
      const copy = () => copyIn(site.ops.registry.url, 'orders');
      await eventually(copy).not.toMatchObject(orders);
      await eventually(async () => call(await copy())).toBe('orders');
      const open = openCall(await copy());
      expect(await open.ask()).toBe('orders');

      const journal = followJournal();
      await signalDaemon('KILL');
      await eventually(journal).toContain('Scheduled restart');
      expect(await open.ask()).toBe('orders');
      await eventually(journal).toContain('Started syncer.service');
      await eventually(async () => call(await copy())).toBe('orders');
      expect(await open.ask()).toBe('orders');
    });

    it('leaves no process after a stop, even between a crash and the next start', async () => {
      expect(await processes()).toContain('syncer-gateway');
      await shell('sudo systemctl stop syncer');
      expect(await processes()).toBe('');

      await shell(`set -e; cd /run/systemd/system; sudo mkdir syncer.service.d
        printf '[Service]\\nRestartSec=1h\\n' | sudo tee syncer.service.d/pause.conf
        sudo systemctl daemon-reload; sudo systemctl start syncer`);
      await eventually(processes).toContain('syncer-gateway');
      await signalDaemon('KILL');
      await eventually(() => property('SubState')).toBe('auto-restart');
      expect(await processes()).toBe('syncer-gateway');
      const journal = followJournal();
      await shell('sudo systemctl stop syncer');
      await eventually(journal).toContain('Stopped syncer-cleanup.service');
      expect(await processes()).toBe('');
    });
  });

  describe('that runs the last release', () => {
    useNewMachine();

    it('keeps its settings, key, tokens and copies in an upgrade', async () => {
      const settings = `{ clusterName: lab-3, compatibility: 0.4.0, registry: { addresses: ["${site.lab.registry.url}"] } }`;
      await install('old.deb');
      await shell(`echo '${settings}' | sudo tee /etc/syncer/syncer.yaml`);
      await shell('sudo systemctl enable --now syncer');
      await eventually(() => site.machine.journal).toMatch(/syncer\[\d+\].*\bready\b/);
      await shell(`sudo syncer join ${await invitation()}`);
      await site.expectInSync();
      await shell('sudo syncer token create --name dashboard --role viewer');
      const sums = () => shell('sudo sha256sum /etc/syncer/syncer.yaml /var/lib/syncer/pool.key');
      const before = await sums();

      await install('new.deb');
      expect(await property('StatusText')).toBe('ready');
      expect(await property('UnitFileState')).toBe('enabled');
      expect(await sums()).toBe(before);
      expect(await shell('sudo syncer token list')).toContain('dashboard');
      await shell('sudo syncer managers allow ops --role admin --yes');
      await expectWorking();
    });

    it('has nothing left after a purge', async () => {
      const said = await shell('sudo apt-get purge --yes servicecenter-syncer-headless');
      expect(said).toContain('Deleting the settings');
      expect(await processes()).toBe('');
      const folders = '/etc /run /usr/lib /var/cache /var/lib /etc/systemd/system/*.wants';
      expect(await shell(`sudo find ${folders} -maxdepth 1 -name '*syncer*'`)).toBe('');
    });
  });
});
