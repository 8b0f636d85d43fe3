import { expect, it, onTestFinished, vi } from 'vitest';
import { DnsWatch } from './dns-watch.ts';
import { useDns } from './dns.fixture.ts';
import { VirtualClock } from './virtual-clock.fixture.ts';

let answer: () => readonly string[];
useDns((host) => (host === 'registry.test' ? answer() : undefined));

async function watching(...addresses: string[]) {
  answer = () => addresses;
  const clock = new VirtualClock();
  const moved = vi.fn();
  const watch = new DnsWatch('registry.test', moved, clock);
  onTestFinished(() => watch.stop());
  const dialled = () =>
    new Promise((resolve) => watch.lookup('', {}, (error, address) => resolve(error ?? address)));
  await dialled();
  return { clock, moved, watch, dialled };
}

it('sends new connections to a new address only when the old ones are closed, within a minute', async () => {
  const { clock, moved, dialled } = await watching('10.0.0.1');
  answer = () => ['10.0.0.2'];
  await clock.advanceAsync(20_000);
  expect(await dialled()).toBe('10.0.0.1');
  await clock.advanceAsync(40_000);
  expect(moved.mock.calls).toEqual([['registry.test now points to 10.0.0.2']]);
  expect(await dialled()).toBe('10.0.0.2');
});

it('takes a new address at once if the old one has failed', async () => {
  const { watch, dialled } = await watching('10.0.0.1');
  answer = () => ['10.0.0.2'];
  watch.expire();
  expect(await dialled()).toBe('10.0.0.2');
});

it.each<[string, string[][]]>([
  ['fails', [[]]],
  ['changes the order', [['10.0.0.2', '10.0.0.1']]],
  ['adds an address', [['10.0.0.3', '10.0.0.1', '10.0.0.2']]],
  ['answers with one address at a time', [['10.0.0.2'], ['10.0.0.1']]],
])('stays where it is if DNS %s', async (_name, answers) => {
  const { clock, moved, dialled } = await watching('10.0.0.1', '10.0.0.2');
  let turn = 0;
  answer = () => answers[turn++ % answers.length]!;
  await clock.advanceAsync(600_000);
  expect(moved).not.toHaveBeenCalled();
  expect(await dialled()).toBe('10.0.0.1');
});

it('takes an IPv4 and an IPv6 address for one server', async () => {
  expect((await watching('10.0.0.1', 'fd00::1')).watch.rotate()).toBe(false);
});
