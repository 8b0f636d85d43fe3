// Everything that an operator can ask without changing anything: commands, methods of the HTTP API, and pages.

import { routes, requests } from '../../../proto/control/requests.ts';
import { service, type AskedSite } from './sites.ts';

/** Their answers grow with a site's services, instances, rules or peers. */
const growing = [
  ...['status', 'sites', 'services', 'instances', 'why NAME', 'explain NAME', 'query NAME'],
  ...['impact SITE', 'diff', 'doctor', 'plan', 'plan --rules RULES', 'config show'],
];
const others = [
  ...['version', 'status --json', 'status --lang zh-CN', 'members', 'services --sort health'],
  ...['instances --sort endpoint', 'instances NAME', 'history SITE', 'activity', 'logs', 'held'],
  ...['calls status', 'replicas status', 'managers list', 'token list'],
];

/** Returns the words of each command, by the name of its row. */
export function commandsAt(
  site: AskedSite,
  isAll: boolean,
): ReadonlyMap<string, readonly string[]> {
  const lines = isAll ? [...growing, ...others] : growing;
  const values: Record<string, string> = { NAME: service, SITE: 'beijing', RULES: site.rulesPath };
  return new Map(lines.map((line) => [line, line.split(' ').map((word) => values[word] ?? word)]));
}

export interface ApiQuestion {
  readonly name: string;
  readonly method: string;
  readonly body: object;
}

/** Reading methods that need what these sites lack, with that. */
const notAsked: Readonly<Record<string, string>> = {
  tryAddresses: 'instances that exist',
  testWebhooks: 'a webhook',
  probeRegistry: 'the wizard',
  probeJoin: 'the wizard',
  probeListen: 'the wizard',
  probeInvitation: 'the wizard',
};

/** It has to look at every instance. */
const addressRule = 'import: [{ match: { address: 192.0.2.0/24 }, action: exclude }]';

/** Throws if a reading method is missing, so that a new one cannot be forgotten. */
export async function apiQuestionsAt(site: AskedSite): Promise<readonly ApiQuestion[]> {
  const page = { offset: 0, limit: 200, sortBy: '', descending: false };
  const list = { page, text: '', cluster: '', state: '' };
  const matrix = { offset: 0, limit: 100, text: '', app: '', site: '', view: '', id: '' };
  const { control } = site.measured;
  const { total, rows } = await control.call('listInstances', list);
  const { instanceId = '', serviceId = '' } = rows[0] ?? {};
  const [{ id } = { id: '' }] = (await control.call('getServiceMatrix', matrix)).rows;
  const held = { cluster: site.other, text: '', offset: 0, limit: 100 };
  const sorted = (sortBy: string, offset = 0) => ({ ...list, page: { ...page, sortBy, offset } });
  const bare = `version state topology rules moves invitations cluster replicaSetup config whoAmI
    tokens managers watchManagedSites upgradeState plan`;
  const bodies: Record<string, object> = {
    ...Object.fromEntries(bare.split(/\s+/).map((method) => [method, {}])),
    watchState: { minIntervalMs: 500 },
    siteHistory: { site: site.other },
    services: { page, text: '', cluster: '' },
    serviceMatrix: matrix,
    'serviceMatrix of one': { ...matrix, id },
    'serviceMatrix by homes': { ...matrix, sortBy: 'homes' },
    instances: list,
    'instances with a text': { ...list, text: 'host-7' },
    'instances by endpoint': sorted('endpoint'),
    'instances by age': sorted('since'),
    'instances in the middle': sorted('', Math.floor(total / 2)),
    'instances in the middle by endpoint': sorted('endpoint', Math.floor(total / 2)),
    'instances for an export': { ...list, page: { ...page, limit: 10_000 } },
    instance: { instanceId, serviceId },
    explain: { subject: service },
    why: { subject: service },
    'why of an application': { subject: 'lab-orders' },
    'why of an unknown name': { subject: 'odrers' },
    impact: { cluster: 'beijing', limit: 200 },
    serviceUse: { id },
    suggest: { text: 'or' },
    'plan with rules': { rules: site.rulesText },
    'plan with an address rule': { rules: addressRule },
    previewRules: { rules: site.rulesText },
    planCalls: { action: 'cancel', site: site.other, services: [], serve: [] },
    differences: { cluster: '', except: [], limit: 200 },
    move: {
      from: 'beijing',
      to: 'shanghai',
      text: '',
      states: [],
      except: [],
      offset: 0,
      limit: 50,
    },
    held: { cluster: '' },
    reviewHeld: held,
    heldCopies: { ...held, originServiceId: serviceId },
    query: { service, instance: '' },
    activity: { cluster: '', service: '', instance: '', action: '', limit: 200 },
    'activity of a service': { cluster: '', service, instance: '', action: '', limit: 200 },
    incidents: { cluster: '', limit: 200, troubles: false },
    logs: { level: '', part: '', tail: 1_000, follow: false },
    diagnostics: { checks: [] },
    validateConfig: { changes: [{ key: 'log.level', valueJson: '"debug"' }] },
  };
  const missing = routes.filter(({ name, method }) => {
    const spec = requests[method];
    return (
      (spec.role === 'viewer' || 'onlyReads' in spec) && !(name in bodies) && !(name in notAsked)
    );
  });
  if (missing.length > 0) throw new Error(`not asked: ${missing.map(({ name }) => name).join()}`);
  return Object.entries(bodies).map(([name, body]) => ({
    name,
    method: name.split(' ')[0]!,
    body,
  }));
}

export function pagesAt({ other }: AskedSite): readonly string[] {
  return [
    ...['overview', 'services', `service?name=${service}`, 'instances', 'clusters', 'rules'],
    ...['held', 'activity', 'logs', 'settings', `site?name=${other}`],
  ];
}
