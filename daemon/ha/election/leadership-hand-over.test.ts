import { describe, expect, it } from 'vitest';
import { writeValidityMs } from './election.ts';
import { cluster } from './leadership.fixture.ts';
import type { WritePermit } from './permits.ts';

describe('leadership that is handed over', () => {
  it('is not taken back by a replica that keeps running', async () => {
    const { clock, leader, leaders } = cluster();
    const first = await leader();
    void first.leadership.handOver();
    const next = await leader(first, 1_000);
    await clock.advanceAsync(60_000);
    expect(leaders()).toEqual([next]);
  });

  it('waits for a write under way, and otherwise ends without a mark', async () => {
    const { clock, leader, mayWrite } = cluster();
    const first = await leader();
    const signal = new AbortController().signal;
    let permit: WritePermit | undefined;
    void first.leadership.begin(signal).then((given) => (permit = given));
    await clock.advanceAsync(10);
    expect(permit?.signal.aborted).toBe(false);
    const fromMs = clock.monotonicMs();
    void first.leadership.handOver();
    await clock.advanceAsync(50);
    // The write may continue, and no other may begin.
    expect(first.leadership.leads).toBe(true);
    expect(permit?.signal.aborted).toBe(false);
    expect(await first.leadership.begin(signal)).toBeUndefined();
    const second = await leader(first, 5_000);
    // It took too long, so it must stop, and the next leader waits for its last request.
    expect(permit?.signal.aborted).toBe(true);
    await mayWrite(second, 5_000);
    expect(clock.monotonicMs() - fromMs).toBeGreaterThanOrEqual(writeValidityMs);
  });

  it('passes on without a pause though a write ends slowly', async () => {
    const { clock, leader, mayWrite } = cluster();
    const first = await leader();
    await clock.advanceAsync(5_000);
    let permit: WritePermit | undefined;
    void first.leadership.begin(new AbortController().signal).then((given) => (permit = given));
    await clock.advanceAsync(10);
    const fromMs = clock.monotonicMs();
    void first.leadership.handOver();
    await clock.advanceAsync(400);
    // Its request is answered, and it may send no other.
    expect(permit?.signal.aborted).toBe(true);
    permit?.end();
    await mayWrite(await leader(first), 5_000);
    expect(clock.monotonicMs() - fromMs).toBeLessThan(500);
  });

  it.each([0, 1])('goes to the chosen follower %i, though the hand-over is late', async (index) => {
    const { clock, replicas, leader } = cluster();
    const first = await leader();
    const chosen = replicas.filter((one) => one !== first)[index]!;
    for (const { leadership } of replicas) leadership.prefer(chosen.node);
    chosen.commitsLateMs = 1_000;
    await clock.advanceAsync(6_000);
    void first.leadership.handOver();
    expect(await leader(first)).toBe(chosen);
    // The choice is used up, and delays no later hand-over.
    await clock.advanceAsync(6_000);
    chosen.commitsLateMs = 0;
    void chosen.leadership.handOver();
    await leader(chosen, 500);
  });

  it('is refused by a chosen replica that stops', async () => {
    const { replicas, leader } = cluster();
    const first = await leader();
    const { leadership, node } = replicas.find((one) => one !== first)!;
    expect(leadership.prefer(node)).toBe(true);
    void leadership.resign();
    expect(leadership.prefer(node)).toBe(false);
  });

  it('goes to another replica if the chosen one does not take it', async () => {
    const { replicas, leader } = cluster();
    const first = await leader();
    const [chosen, other] = replicas.filter((one) => one !== first);
    for (const { leadership } of replicas) leadership.prefer(chosen!.node);
    chosen!.cut = true;
    void first.leadership.handOver();
    expect(await leader(first, 4_000)).toBe(other);
  });
});
