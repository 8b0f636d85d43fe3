// An inventory of given services, at a site whose peers are all present.

import type { Copy, RuleInventory, RuleSubject } from '../../model/rule-inventory.ts';
import { defaultRules, type Rules } from '../../model/rules.ts';
import {
  serviceKeyText,
  type Instance,
  type Service,
  type ServiceKey,
} from '../../model/service.ts';
import { endpointKeys } from '../rules/copy.ts';
import { rewriteEndpoints } from '../rules/rewrites.ts';
import { choiceFor, compileRules, nameUnder } from '../rules/rules.ts';

export function inventoryOf({
  cluster = 'beijing',
  rules = defaultRules,
  subjects = [],
  sites = [],
  unknownSites = [],
}: Partial<RuleInventory>): RuleInventory {
  const compareCopies = (other: Rules) => {
    type Copies = Map<string, Copy>;
    const all = new Map<
      string,
      { service: ServiceKey; natives: number; before: Copies; after: Copies }
    >();
    const entryOf = (service: ServiceKey) => {
      const key = serviceKeyText(service);
      const entry = all.get(key) ?? { service, natives: 0, before: new Map(), after: new Map() };
      all.set(key, entry);
      return entry;
    };
    for (const [when, compiled] of [
      ['before', compileRules(rules)],
      ['after', compileRules(other)],
    ] as const) {
      for (const subject of subjects) {
        const { cluster: origin, service } = subject;
        if (origin === '') {
          entryOf(service).natives = subject.size;
          continue;
        }
        const verdict = compiled.importVerdict(service, origin);
        for (const instance of subject.instances()) {
          if (!choiceFor(verdict, instance, service).included) continue;
          const endpoints = endpointKeys(rewriteEndpoints(instance, verdict.endpoints));
          const copies = entryOf(nameUnder(compiled, service, origin))[when];
          copies.set(`${origin} ${instance.instanceId}`, { origin, endpoints, isMarked: false });
        }
      }
    }
    return all.values();
  };
  return { cluster, rules, subjects, sites, unknownSites, compareCopies };
}

/** Returns a service such as `shop/orders 1.0` with an instance at each host; `site` is empty for this site. */
export function subjectAt(site: string, title: string, ...hosts: readonly string[]): RuleSubject {
  const [app = '', name = '', version = '1'] = title.split(/[/ ]/);
  const key = { domain: 'default', project: 'default', environment: '', app, name, version };
  const instances = hosts.map((host) => {
    const instance = {
      instanceId: `${title} ${host}`,
      endpoints: [`rest://${host}:8080`],
      properties: {},
      status: 'UP',
    };
    return instance as Partial<Instance> as Instance;
  });
  const service = {
    ...key,
    serviceId: title,
    tags: {},
    properties: {},
  } as Partial<Service> as Service;
  return { cluster: site, service, size: hosts.length, instances: () => instances };
}
