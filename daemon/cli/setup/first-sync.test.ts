import { expect, it } from 'vitest';
import { peerOf, stateOf } from '../../../proto/status/state.fixture.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import type { Session } from '../session.ts';
import type { Dialogue } from './dialogue.ts';
import { awaitFirstSync } from './first-sync.ts';
import type { LocalDaemon } from './local-daemon.ts';

it('waits for an import that is too young to be shown as catching up', async () => {
  const clock = new VirtualClock();
  const getState = async () => {
    const ageMs = clock.monotonicMs();
    const copies = ageMs < 5_000 ? 0 : 300;
    const peer = peerOf('hub', { copies, catchingUp: ageMs >= 1_000 && copies === 0 });
    return stateOf({ peers: [peer], members: [{ self: true }] });
  };
  const io = { clock, interrupt: new AbortController().signal };
  const session = { io, t: createTranslator('en') } as unknown as Session;
  const progress = awaitFirstSync(
    { session, say: () => undefined } as unknown as Dialogue,
    { call: getState as LocalDaemon['call'] },
    'joiner',
    undefined,
  );
  await clock.advanceAsync(10_000);
  expect(await progress).toMatchObject({
    isDone: true,
    state: { figures: { foreignInstances: 300 } },
  });
});
