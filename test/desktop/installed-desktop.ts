// A bare Debian on which a user installs the desktop package and starts its program, without root and with the sandbox.

import { chromium, type Page } from 'playwright';
import { desktopImage } from '../interop/systemd/artifacts.ts';
import { startContainer } from '../interop/systemd/container.ts';
import type { Host } from '../support/netns.ts';
import { poll } from '../support/poll.ts';
import { startScreen } from './screen.ts';
import { timeoutMs } from './shell.ts';
import { forwardPort } from './spawned-shell.ts';

const debugPort = '9222';

/** `onEnd` gets what has to be stopped, the latest first. */
export async function installDesktop(
  deb: string,
  host: Host,
  folder: string,
  onEnd: (stop: () => unknown) => void,
) {
  const screen = await startScreen();
  onEnd(() => screen.close());
  const { DISPLAY: display = '' } = screen.environment;
  const machine = await startContainer(host, folder, onEnd, {
    image: await desktopImage(deb),
    shared: [`/tmp/.X11-unix/X${display.slice(1)}`],
  });
  await machine.run(`sudo apt-get install --yes ${await machine.receive(deb)}`);
  const program = `servicecenter-syncer --remote-debugging-port=${debugPort}`;
  await machine.run(`DISPLAY=${display} LANG=en_US.UTF-8 setsid --fork ${program} >output 2>&1`);
  await poll(() => machine.run('grep DevTools output || ! cat output >&2'), timeoutMs, 250);
  const browser = await chromium.connectOverCDP(
    `http://127.0.0.1:${await forwardPort(host, debugPort)}`,
  );
  onEnd(() => browser.close());
  return {
    ...machine,
    screen,
    async window(): Promise<Page> {
      const isOurs = (page: Page) => page.url().startsWith('app://syncer/');
      const page = await poll(() => browser.contexts()[0]?.pages().find(isOurs), timeoutMs);
      page.setDefaultTimeout(timeoutMs);
      return page;
    },
  };
}
