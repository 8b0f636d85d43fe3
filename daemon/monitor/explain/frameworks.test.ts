import { expect, it } from 'vitest';
import { renderText } from '../../../proto/status/health.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import type { InstanceStatus, Service } from '../../model/service.ts';
import { blankService } from '../../sync/rules/copy.ts';
import { found, site } from './facts.fixture.ts';
import { blockedFramework, frameworkFindings } from './frameworks.ts';

const chassis2 = { name: 'servicecomb-java-chassis', version: 'ServiceComb:2.8.3' };
const chassis3 = { name: 'ServiceComb', version: '3.2.0' };
const go = { name: 'Go-Chassis', version: 'v2.7.0' };
const spring = { name: 'springCloud', version: '1.10.9-2021.0.x' };
const schemas = [{ id: 'pay', summary: '', text: 'swagger' }];
const behindNat = 'rest://192.168.1.5:80';

/** How a copy differs from a native instance of 1.0.0 with the caller's framework. */
interface Copy extends Partial<Pick<Service, 'version' | 'schemas' | 'framework'>> {
  readonly status?: InstanceStatus;
  readonly endpoint?: string;
  readonly hasKey?: boolean;
  readonly isReaddressed?: boolean;
}

function findings(framework: Service['framework'], copy: Copy, askedBy = ['cart']) {
  const { version = '1.0.0', hasKey = false, isReaddressed = false } = copy;
  const native = { ...blankService, serviceId: '1.0.0', version: '1.0.0', framework, schemas };
  const offered = { ...native, ...copy, serviceId: version };
  const rows = [found('beijing', 'native'), found('lab', 'in-sync', { ...copy, key: { version } })];
  for (const { instance, key } of rows) {
    Object.assign(instance, {
      serviceId: key.version,
      properties: hasKey ? { publickey: 'k' } : {},
    });
  }
  const versions = (version === native.version ? [native] : [native, offered]).map((service) => ({
    service,
    isNative: service === native,
    offers: [{ site: 'lab', kind: 'servicecenter', service: offered, isReaddressed }],
    copyIds: new Set(['i']),
  }));
  const applications = [{ service: { ...native, serviceId: 'cart', name: 'cart' }, hasKey }];
  const sites = [site('lab', { privateNetworks: ['192.168.0.0/16'] })];
  return frameworkFindings({ versions, applications }, rows, sites, new Set(askedBy));
}

const foreign = { version: '2.0.0', schemas: [], framework: undefined };

// A cause with "!" is blocking.
it.each<[Service['framework'], Copy, string]>([
  [chassis2, {}, ''],
  [chassis2, { status: 'OUTOFSERVICE' }, ''],
  [chassis2, foreign, 'no-contract!'],
  [chassis2, { ...foreign, version: '0.0.1' }, ''],
  [chassis2, { version: '1.1.0' }, 'fixed-contract'],
  [chassis2, { schemas: [{ id: 'pay', summary: '', text: 'changed' }] }, 'other-contract'],
  [chassis2, { hasKey: true }, 'instance-id'],
  [chassis2, { endpoint: behindNat }, 'dead-address!'],
  [chassis2, { endpoint: 'dubbo://10.0.0.1:20880' }, ''],
  [chassis3, { status: 'OUTOFSERVICE' }, 'unreadable-status!'],
  [chassis3, { status: 'DOWN' }, 'ignored-status!'],
  [{ ...chassis3, version: '3.2.5' }, { status: 'DOWN' }, ''],
  [chassis3, foreign, 'contract-from-instance! highest-version'],
  [chassis3, { version: '1.1.0', endpoint: behindNat }, 'highest-version!'],
  [go, { version: '1.1.0', endpoint: behindNat }, 'highest-version!'],
  [go, { version: '1.1.0' }, 'highest-version'],
  [go, { version: '1.1.0', endpoint: behindNat, status: 'DOWN' }, ''],
  [go, { version: '0.9.0', endpoint: behindNat }, ''],
  [go, { version: '0.9.0', endpoint: 'dubbo://10.0.0.1:20880' }, ''],
  [go, { isReaddressed: true }, 'cached-address'],
  [spring, foreign, ''],
  [spring, { status: 'DOWN' }, ''],
  [spring, { status: 'STARTING' }, 'ignored-status!'],
  [spring, { endpoint: 'grpc://10.0.0.1:9000' }, 'no-endpoint!'],
  [{ name: 'another', version: '' }, { status: 'OUTOFSERVICE' }, ''],
])('%j with the copy %j: %s', (framework, copy, expected) => {
  const all = findings(framework, copy);
  expect(all.map(({ cause, blocking }) => cause + (blocking ? '!' : '')).join(' ')).toBe(expected);
  for (const t of [createTranslator('en'), createTranslator('zh-CN')]) {
    for (const { framework: title, text, remedy } of all) {
      expect(renderText(text!, t, 0)).toContain(title);
      expect(renderText(remedy!, t, 0)).not.toMatch(/[{}]|why\./);
    }
  }
});

it('changes the answer only if an application has asked for the service', () => {
  expect(blockedFramework(findings(chassis2, foreign))?.code).toBe('framework');
  const unasked = findings(chassis2, foreign, []);
  expect(unasked).toMatchObject([{ cause: 'no-contract', callers: [] }]);
  expect(blockedFramework(unasked)).toBeUndefined();
});
