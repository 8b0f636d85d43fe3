import { describe, expect, it } from 'vitest';
import { SyncerError } from '../../../proto/errors.ts';
import type { State } from '../../../proto/gen/syncer/control/v1/control.ts';
import { renderText } from '../../../proto/status/health.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import type { HealthCode } from '../../../proto/status/condition-table.ts';
import type { ReplicaCalls } from '../../ha/replica-calls.ts';
import { condition } from '../../monitor/health/condition.ts';
import { fixtureBackend } from './backend.fixture.ts';
import { viewSiteState } from './follower-state.ts';
import type { ControlBackend } from './ports.ts';
import { viewState } from './state-view.ts';

const backend = fixtureBackend('unused');

function atFollower(call: () => Promise<State>, own: Partial<ControlBackend> = {}): Promise<State> {
  const replicaCalls = { otherLeader: () => 'two', call } as unknown as ReplicaCalls;
  return viewSiteState({ ...backend, ...own, replicaCalls });
}

function leaderWith(...codes: readonly HealthCode[]) {
  const state = viewState(backend);
  const facts = { subject: 'lima', values: { detail: 'disk full', keys: 'node' } };
  state.identity!.node = 'two';
  state.figures!.queueWaiting = 77;
  state.summary!.ready = false;
  state.summary!.conditions.push(
    ...codes.map((code) => ({ ...condition(code, facts), incident: [] })),
  );
  return async () => state;
}

function said({ summary, nowMs }: State, wanted: HealthCode): string | undefined {
  const text = summary!.conditions.find(({ code }) => code === wanted)?.text;
  return text && renderText(text, createTranslator('en'), nowMs);
}

describe('the state at a follower', () => {
  it('has the figures of the leader, and its own identity and readiness', async () => {
    expect(await atFollower(leaderWith())).toMatchObject({
      identity: { node: backend.identity.node },
      figures: { queueWaiting: 77 },
      summary: { ready: true },
    });
  });

  it('names the leader for a problem of its machine, and leaves out those of its file', async () => {
    const state = await atFollower(leaderWith('refused-there', 'store-trouble', 'config-restart'));
    expect(said(state, 'refused-there')).toMatch(/^lima/);
    expect(said(state, 'store-trouble')).toMatch(/^At two: /);
    expect(said(state, 'config-restart')).toBeUndefined();
  });

  it('keeps a problem that only this machine has', async () => {
    const status = () => ({ ...backend.sites.status(), storeProblem: 'disk full' });
    const state = await atFollower(leaderWith(), { sites: { ...backend.sites, status } });
    expect(said(state, 'store-trouble')).toContain('disk full');
    expect(state.summary?.overall).toBe('degraded');
  });

  it('warns that it lacks the view of a leader that does not answer', async () => {
    const state = await atFollower(() =>
      Promise.reject(new SyncerError('control.no-answer', { address: 'a', seconds: 3 })),
    );
    expect(said(state, 'follower-view')).toContain('the leader two does not answer');
    expect(state.summary?.conditions).toContainEqual(
      expect.objectContaining({ code: 'follower-view', severity: 'warning' }),
    );
  });
});
