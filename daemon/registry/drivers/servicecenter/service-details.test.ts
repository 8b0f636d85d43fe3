import { expect, it } from 'vitest';
import type { ServiceCenterApi } from './api.ts';
import { writeFirstDetails, writeSchemas } from './service-details.ts';
import { decodeService } from './wire.ts';

it('reads nothing before it writes the details of a new service', async () => {
  const asked: string[] = [];
  const api: Pick<ServiceCenterApi, 'raw'> = {
    async raw(_tenant, method, path) {
      asked.push(`${method} ${path.split('/').at(-1)}`);
      return { kind: 'ok', status: 200, headers: {}, body: undefined };
    },
  };
  const tenant = { domain: 'default', project: 'default' };
  const service = decodeService({ serviceId: 's', serviceName: 'n', schemas: ['orders'] }, tenant);
  const details = { tags: { team: 'a' }, schemas: [{ id: 'orders', summary: 'b', text: 'c' }] };
  const { signal } = new AbortController();
  await writeFirstDetails(api as ServiceCenterApi, service, details, signal);
  expect(asked).toEqual(['POST tags', 'POST schemas?noCache=1']);
});

it('writes a schema without a summary, which the server refuses in a whole set', async () => {
  const schema = { id: 'orders', summary: '', text: 'swagger' };
  const asked: string[] = [];
  const api: Pick<ServiceCenterApi, 'schemas' | 'raw'> = {
    schemas: async () => ({ ok: true, value: [{ ...schema, text: undefined }] }),
    async raw(_tenant, method, path, body = '{}') {
      asked.push(`${method} ${path}`);
      const { schemas = [] } = JSON.parse(body) as { schemas?: { summary: string }[] };
      return schemas.some(({ summary }) => summary === '')
        ? { kind: 'refused', status: 400, code: '400001', message: 'Invalid request.' }
        : { kind: 'ok', status: 200, headers: {}, body: undefined };
    },
  };
  const tenant = { domain: 'default', project: 'default' };
  const service = decodeService({ serviceId: 's', serviceName: 'n', schemas: ['orders'] }, tenant);
  const { signal } = new AbortController();
  const result = await writeSchemas(api as ServiceCenterApi, service, [schema], false, signal);
  expect(result).toEqual({ ok: true, value: 'written' });
  expect(asked).toEqual(['PUT /registry/microservices/s/schemas/orders?noCache=1']);
});

it.each([
  ['new', undefined, ['POST']],
  ['changed', 'old', ['DELETE', 'POST']],
])(
  'writes a %s text in production where single schemas are refused',
  async (_what, before, methods) => {
    const schema = { id: 'orders', summary: 'abc', text: 'swagger' };
    const asked: string[] = [];
    const api: Pick<ServiceCenterApi, 'schemas' | 'raw'> = {
      schemas: async () => ({ ok: true, value: [{ ...schema, text: before }] }),
      async raw(_tenant, method) {
        asked.push(method);
        return method === 'PUT'
          ? { kind: 'refused', status: 403, code: '', message: 'schema modify is disabled' }
          : { kind: 'ok', status: 200, headers: {}, body: undefined };
      },
    };
    const tenant = { domain: 'default', project: 'default' };
    const said = { serviceId: 's', serviceName: 'n', schemas: ['orders'] };
    const service = decodeService(said, tenant);
    const { signal } = new AbortController();
    const result = await writeSchemas(api as ServiceCenterApi, service, [schema], true, signal);
    expect(result).toEqual({ ok: true, value: 'written' });
    expect(asked).toEqual(methods);
  },
);
