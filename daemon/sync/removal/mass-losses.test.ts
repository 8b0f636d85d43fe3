import { expect, it } from 'vitest';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { MassLosses } from './mass-losses.ts';

const windowMs = 60_000;
const first = 'default|default||shop|orders|1.0.0';
const second = 'default|default||shop|orders|2.0.0';
const absent = (keyText: string, count: number, from = 0) =>
  Array.from({ length: count }, (_, index) => ({ keyText, copyId: `${keyText}${from + index}` }));

/** The peer exports 10 instances of the first version. */
function scene() {
  const clock = new VirtualClock();
  const losses = new MassLosses(clock);
  const named = (...counts: readonly (readonly [string, number])[]): void => {
    for (const [keyText, count] of counts) losses.named('b', keyText, count, 0);
    losses.settle();
  };
  named([first, 10]);
  return { clock, losses, named };
}

it('sees a loss for as long as it lasts, whatever the window is', () => {
  const { clock, losses, named } = scene();
  named([first, 2]);
  expect(losses.of('b', absent(first, 8), windowMs).total).toBe(8);
  clock.advance(600_000);
  expect(losses.of('b', absent(first, 8), windowMs).total).toBe(8);
});

it('sees no loss in a restart, a deployment of another version, or a restart loop', () => {
  const { clock, losses, named } = scene();
  for (let round = 0; round < 5; round += 1) {
    named(round % 2 === 0 ? [first, 0] : [second, 0], round % 2 === 0 ? [second, 10] : [first, 10]);
    const gone = absent(round % 2 === 0 ? first : second, 10, round * 10);
    const found = losses.of('b', gone, windowMs);
    expect(found.total).toBe(0);
    expect(found.isReplaced(first)).toBe(true);
    for (const each of gone) losses.noteRemoval('b', each);
    clock.advance(4_000);
  }
});

it('sees no loss if a site that was unsure of its registry listed old and new instances', () => {
  const { losses } = scene();
  losses.named('b', first, 20, 0);
  losses.settle(() => 'unsure');
  losses.named('b', first, 10, 0);
  losses.settle(() => 'sure');
  expect(losses.of('b', absent(first, 10), windowMs).total).toBe(0);
});

it('sees no loss if a site listed replacements just before it noticed that it was unsure', () => {
  const { clock, losses, named } = scene();
  named([first, 14]);
  clock.advance(3_000);
  losses.settle(() => 'unsure');
  clock.advance(30_000);
  named([first, 10]);
  expect(losses.of('b', absent(first, 4), windowMs).total).toBe(0);
});

it('counts a scale-up right before the registry lost everything', () => {
  const { clock, losses, named } = scene();
  named([first, 60]);
  clock.advance(3_000);
  losses.settle(() => 'unsure');
  clock.advance(30_000);
  named([first, 0]);
  expect(losses.of('b', absent(first, 60), windowMs).total).toBe(60);
});

it('counts what a site listed right before it crashed, even if it is unsure after its return', () => {
  const { clock, losses, named } = scene();
  named([first, 14]);
  clock.advance(1_000);
  losses.settle(() => 'unheard');
  clock.advance(1_000);
  losses.settle(() => 'unsure');
  clock.advance(1_000);
  losses.settle(() => 'sure');
  named([first, 4]);
  expect(losses.of('b', absent(first, 10), windowMs).total).toBe(10);
});

it('counts what a site had gained some time before it became unsure', () => {
  const { clock, losses, named } = scene();
  named([first, 14]);
  clock.advance(16_000);
  losses.settle(() => 'unsure');
  named([first, 10]);
  expect(losses.of('b', absent(first, 4), windowMs).total).toBe(4);
});

it('sees no loss if a site is sure again a moment before its removals arrive', () => {
  const { clock, losses } = scene();
  losses.named('b', first, 14, 0);
  losses.settle(() => 'unsure');
  clock.advance(20_000);
  losses.settle(() => 'sure');
  clock.advance(100);
  losses.named('b', first, 10, 0);
  losses.settle(() => 'sure');
  expect(losses.of('b', absent(first, 4), windowMs).total).toBe(0);
});

it('counts what a site lists when it is sure for the first time', () => {
  const losses = new MassLosses(new VirtualClock());
  losses.named('b', first, 10, 0);
  losses.settle(() => 'unsure');
  losses.settle(() => 'sure');
  losses.named('b', first, 0, 10);
  losses.settle(() => 'sure');
  expect(losses.of('b', absent(first, 10), windowMs).total).toBe(10);
});

it('counts what a site has gained meanwhile once it has been sure for some time', () => {
  const { clock, losses } = scene();
  losses.named('b', first, 20, 0);
  losses.settle(() => 'unsure');
  losses.settle(() => 'sure');
  clock.advance(15_000);
  losses.named('b', first, 10, 0);
  losses.settle(() => 'sure');
  expect(losses.of('b', absent(first, 10), windowMs).total).toBe(10);
});

it('adds up gradual losses', () => {
  const { clock, losses, named } = scene();
  for (let left = 9; left >= 4; left -= 1) {
    named([first, left]);
    const [gone] = absent(first, 1, left);
    expect(losses.of('b', [gone!], windowMs).total).toBe(10 - left);
    losses.noteRemoval('b', gone!);
    clock.advance(1_000);
  }
});

it('uses the copies to know what was exported before its own start', () => {
  const losses = new MassLosses(new VirtualClock());
  losses.named('b', first, 7, 10);
  losses.settle();
  expect(losses.of('b', absent(first, 3), windowMs).total).toBe(3);
});

it('does not measure against the surplus of a deployment, whose old instances deregistered', () => {
  const { clock, losses, named } = scene();
  clock.advance(600_000);
  named([first, 14]);
  losses.named('b', first, 10, 14, 4);
  losses.settle();
  // The next deployment replaces four unseen, and then three are lost.
  expect(losses.of('b', absent(first, 4), windowMs).total).toBe(0);
  named([first, 7]);
  expect(losses.of('b', absent(first, 7), windowMs).total).toBe(3);
});

it('does not take the replacements of deregistered instances for those of lost ones', () => {
  const { clock, losses, named } = scene();
  clock.advance(600_000);
  losses.named('b', first, 5, 10, 5);
  losses.settle();
  named([first, 0]);
  named([first, 5]);
  expect(losses.of('b', absent(first, 5), windowMs).total).toBe(5);
});

it('sees no loss if instances came back from a restart while their site was unsure', () => {
  const { losses, named } = scene();
  named([first, 0]);
  losses.named('b', first, 13, 0);
  losses.settle(() => 'unsure');
  named([first, 10]);
  expect(losses.of('b', absent(first, 3), windowMs).total).toBe(0);
});
