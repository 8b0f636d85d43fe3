import { BackgroundWrites } from './background-writes.ts';

/** Puts background writes behind a fence whose term a test can end and begin. */
export function fenced(background = new BackgroundWrites()) {
  const term = { leads: true, epoch: 1 };
  background.fenceWith({
    permit: async (signal) =>
      term.leads ? { epoch: term.epoch, signal, end: () => undefined } : undefined,
    mayRenew: () => term.leads,
  });
  return { background, term };
}
