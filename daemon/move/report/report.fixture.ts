// Sites of a move for tests, from short texts.

import type { MoveRequest } from '../../../proto/gen/syncer/control/v1/move.ts';
import { MoveFacts } from '../../../proto/gen/syncer/replication/v1/replication.ts';
import type { SiteService } from '../../model/move.ts';
import type { RuleInventory } from '../../model/rule-inventory.ts';
import { defaultRules } from '../../model/rules.ts';
import type { Instance, Service } from '../../model/service.ts';
import { defaultKey } from '../../registry/codec/service-ids.ts';
import { finish } from '../../support/steps.ts';
import { providerOf } from '../../sync/plan/twins.ts';
import { buildReport, type ReportSide } from './build-report.ts';
import { originDigest } from './content.ts';

export function serviceOf(name: string, more: Partial<Service> = {}): Service {
  const texts = { alias: '', description: '', level: '', status: 'UP', registerBy: '' };
  const content = { framework: undefined, properties: {}, tags: {}, schemas: [], paths: [] };
  return { ...defaultKey, serviceId: name, name, ...texts, ...content, ...more };
}

export function inventoryOf(rules = defaultRules): RuleInventory {
  return {
    cluster: 'old',
    rules,
    sites: [],
    unknownSites: [],
    subjects: [],
    compareCopies: () => [],
  };
}

/** An instance is its address, such as `10.0.0.1:80`, or has its own fields. */
export function registered(
  service: string | Service,
  ...instances: readonly (string | Partial<Instance>)[]
): SiteService {
  const here = typeof service === 'string' ? serviceOf(service) : service;
  const providers = instances.map((each) =>
    providerOf({
      serviceId: here.serviceId,
      instanceId: '',
      hostName: 'host',
      status: 'UP',
      version: '',
      endpoints: [],
      properties: {},
      healthCheck: undefined,
      dataCenterInfo: undefined,
      ...(typeof each === 'string' ? { endpoints: [`rest://${each}`] } : each),
    }),
  );
  const { serviceId } = here;
  return {
    serviceId,
    here,
    exported: here,
    instances: providers.length,
    providers: () => providers,
  };
}

/** Returns the facts of a site whose registry names these clients, by the id of the service at `origin`. */
export function telling(
  origin: string,
  clients: Readonly<Record<string, readonly string[]>>,
): MoveFacts {
  const callerNames = [...new Set(Object.values(clients).flat())];
  const services = Object.entries(clients).map(([serviceId, names]) => ({
    origins: [originDigest(origin, serviceId)],
    callers: names.map((name) => callerNames.indexOf(name)),
  }));
  return MoveFacts.create({ answering: true, callers: 'told', callerNames, services, content: {} });
}

/** Returns the report of a move from the Eureka of `old` to the Nacos of `new`, unless the sides say otherwise. */
export function reportOf(
  old: Partial<ReportSide>,
  fresh: Partial<ReportSide>,
  request: Partial<MoveRequest> = {},
) {
  const side = { services: [], own: false, state: 'current', hidden: 0, facts: undefined };
  const facts = MoveFacts.create({ answering: true, callers: 'never', content: {} });
  const steps = buildReport(
    {
      old: { ...side, site: 'old', kind: 'eureka', facts, ...old },
      fresh: { ...side, site: 'new', kind: 'nacos', ...fresh },
      move: { from: 'old', to: 'new' },
      known: {
        sites: ['beijing'],
        copied: [
          {
            site: 'beijing',
            serviceId: 'ledger',
            here: serviceOf('ledger'),
            copies: 2,
            uncallable: 0,
          },
        ],
      },
      nowMs: 0,
    },
    { text: '', states: [], except: [], offset: 0, limit: 0, ...request },
  );
  return finish(steps);
}
