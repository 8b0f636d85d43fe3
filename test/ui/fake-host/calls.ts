// The scenario `calls`: lab-1 has private addresses and allows calls, and shenzhen asks to call a service here.

import type { ControlBackend } from '../../../daemon/api/control/ports.ts';
import type { Rules } from '../../../daemon/model/rules.ts';
import {
  calledSite,
  importedCalls,
  requestFor,
  traffic,
} from '../../../daemon/monitor/health/calls.fixture.ts';
import type { SyncEngine } from '../../../daemon/sync/types.ts';
import { ruleInventoryOf } from './rules.ts';
import type { Situation } from './situation.ts';

const [called, caller, relays] = ['lab-1', 'shenzhen', ['shanghai']];

export function callsOf(situation: Situation, rules: () => Rules) {
  const { subjects } = ruleInventoryOf(situation, rules());
  const at = (site: string) => subjects.filter(({ cluster }) => cluster === site);
  const isCalling = () => rules().import.some(({ via }) => via !== undefined);
  const isAllowed = () => rules().export.some(({ calls }) => calls !== undefined);
  const services = at(called).map(({ service: { serviceId, name } }) => ({
    ...calledSite().services[0]!,
    serviceId,
    name,
  }));
  const imported = importedCalls({
    freePorts: 988,
    sites: [{ ...calledSite(), site: called, services, ports: 12 }],
  });
  const chain = {
    local: { host: imported.address, port: 21_001 },
    destination: { site: called, target: '' },
    original: '192.168.1.7:8080',
    obstacle: undefined,
    isAllowed: true,
  };
  const engine: Partial<SyncEngine> = {
    importedCalls: () => (isCalling() ? imported : undefined),
    callRequests: () => {
      const request = requestFor(at('').slice(0, 1), isAllowed());
      return [
        {
          ...request,
          site: caller,
          services: request.services.map((each) => Object.assign(each, { addresses: [] })),
        },
      ];
    },
    callChains: ({ originCluster }) => (originCluster === called ? [chain] : []),
  };
  const gateway: ControlBackend['gateway'] = {
    traffic: [
      traffic({ site: called, open: 4, receivedBytes: 38_200_000 }),
      traffic({ site: caller, direction: 'in', open: 2 }),
      traffic({ site: caller, direction: 'relayed' }),
    ],
    pathTo: () => ({ state: 'up', relays, roundTripMs: 38 }),
    probe: async () => 'own',
    portState: () => 'open',
    try: async () => ({ relays, failure: { code: 'refused', site: called, detail: '' } }),
  };
  return { engine, gateway };
}
