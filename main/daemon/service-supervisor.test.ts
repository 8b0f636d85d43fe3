import { expect, it, onTestFinished } from 'vitest';
import type { ServiceState } from '../../proto/service/manager.ts';
import { superviseService } from './service-supervisor.ts';
import type { ProbeState } from './supervisor.ts';

function supervise(
  state: ServiceState,
  probe: ProbeState,
  stop = async (): Promise<void> => undefined,
) {
  const supervisor = superviseService({
    service: {
      name: 'syncer.service',
      configFile: '',
      log: '',
      status: async () => ({ registered: true, state }),
      start: async () => undefined,
      stop,
    },
    probe: async () => probe,
    askToRestart: async () => undefined,
    onChange: () => undefined,
  });
  onTestFinished(() => supervisor.close());
  return supervisor;
}

const refused: ProbeState = { found: 'refusal', why: 'refused' };

it.each<[ServiceState, ProbeState, string, string]>([
  ['running', { found: 'daemon', pid: 7 }, 'attached', ''],
  ['running', refused, 'attached', 'service-refused'],
  ['running', { found: 'refusal', why: 'hangs' }, 'attached', 'silent'],
  ['stopped', refused, 'stopped', 'service-stopped'],
  ['unknown', refused, 'attached', 'service-unknown'],
])('shows a %s service with %j as %s (%s)', async (serviceState, probe, state, reason) => {
  const supervisor = supervise(serviceState, probe);
  await supervisor.refresh();
  expect(supervisor.process).toMatchObject({ state, reason });
});

it('shows it as running again if the elevation prompt is declined', async () => {
  const decline = () => Promise.reject(new Error('declined'));
  const supervisor = supervise('running', { found: 'daemon', pid: 7 }, decline);
  await expect(supervisor.stop()).rejects.toThrow('declined');
  expect(supervisor.process).toMatchObject({ state: 'attached', pid: 7 });
});
