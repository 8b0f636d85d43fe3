// Tests the subscriber with servers that work correctly, and with others. Their messages are only
// hints, and the subscriber always tries again.

import { Buffer } from 'node:buffer';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { systemClock } from '../../../../support/clock.ts';
import { silentLogger } from '../../../../support/logger.ts';
import { seededRandom } from '../../../../support/random.ts';
import { nacosSettings } from '../options.ts';
import type { ServiceLocation } from '../wire.ts';
import { good, pushOf, startFakeNacos, type FakeNacos } from './fake-nacos.fixture.ts';
import type { Message } from './envelope.ts';
import { createSubscriptions, type Subscriptions } from './subscriptions.ts';

const orders: ServiceLocation = { project: 'default', group: 'DEFAULT_GROUP', name: 'orders' };
const ending: (() => unknown)[] = [];

afterEach(async () => {
  for (const end of ending.splice(0).reverse()) await end();
});

async function server(...given: Parameters<typeof startFakeNacos>): Promise<FakeNacos> {
  const fake = await startFakeNacos(...given);
  ending.push(() => fake.close());
  return fake;
}

/**
 * Returns the server that pushes, then the other one. On a busy machine, the first server may have
 * answered too late.
 */
function servingFirst(
  subscriptions: Subscriptions,
  [one, other]: readonly [FakeNacos, FakeNacos],
): readonly [FakeNacos, FakeNacos] {
  return subscriptions.state.includes(String(one.port - 1)) ? [one, other] : [other, one];
}

interface Watched {
  readonly subscriptions: Subscriptions;
  readonly reported: string[];
  /** Lets HTTP calls use this server. */
  readonly use: (server: FakeNacos) => void;
}

function subscribeAt(ports: readonly number[], more: object = {}, token?: string): Watched {
  const settings = nacosSettings({
    // The gRPC port is the HTTP port plus an offset. These servers have no HTTP port.
    addresses: ports.map((port) => `http://127.0.0.1:${port - 1}/nacos`),
    pushPortOffset: 1,
    requestTimeoutMs: 500,
    ...more,
  });
  const reported: string[] = [];
  let [inUse] = settings.addresses;
  const subscriptions = createSubscriptions({
    settings,
    clock: systemClock,
    random: seededRandom(1),
    logger: silentLogger,
    address: () => inUse!,
    token: () => Promise.resolve(token),
    events: {
      changed: ({ project, name }) => reported.push(`${project}/${name}`),
      covering: () => reported.push('covering'),
      lost: () => reported.push('lost'),
    },
  });
  ending.push(() => subscriptions.stop());
  subscriptions.want([orders]);
  subscriptions.start();
  const use = ({ port }: FakeNacos): void => {
    inUse = settings.addresses[ports.indexOf(port)];
    subscriptions.followFailover();
  };
  return { subscriptions, reported, use };
}

const typesOf = (messages: readonly Message[]): readonly string[] =>
  messages.map(({ type }) => type);

describe('a registry that pushes', () => {
  it('gets a subscription for each service, with the login token, and a confirmation of each push', async () => {
    const nacos = await server();
    const { subscriptions, reported } = subscribeAt([nacos.port], {}, 'secret');
    await expect.poll(() => subscriptions.covers).toBe(true);
    const sent = nacos.requests.filter(({ type }) => type === 'SubscribeServiceRequest');
    expect(sent.map(({ body }) => body)).toEqual([
      {
        namespace: 'public',
        groupName: 'DEFAULT_GROUP',
        serviceName: 'orders',
        clusters: '',
        subscribe: true,
      },
    ]);
    nacos.send(pushOf('orders'));
    nacos.send(pushOf('never-asked-for'));
    nacos.send({ type: 'ClientDetectionRequest', body: { requestId: '8' } });
    await expect.poll(() => nacos.streamed.length).toBe(4);
    expect(typesOf(nacos.streamed)).toEqual([
      'ConnectionSetupRequest',
      'NotifySubscriberResponse',
      'NotifySubscriberResponse',
      'ClientDetectionResponse',
    ]);
    expect(nacos.streamed.at(-1)?.body).toMatchObject({ requestId: '8', success: true });
    expect(reported).toEqual(['covering', 'default/orders']);
  });

  it('gets a cancellation if a service is no longer wanted, because a subscription keeps its name alive', async () => {
    const nacos = await server();
    const { subscriptions } = subscribeAt([nacos.port]);
    await expect.poll(() => subscriptions.covers).toBe(true);
    subscriptions.want([]);
    await expect
      .poll(() => nacos.requests.at(-1)?.body)
      .toMatchObject({ serviceName: 'orders', subscribe: false });
  });

  it('covers the services although new ones come all the time, as in an import', async () => {
    const wanted = [orders];
    const nacos = await server((request) => {
      wanted.push({ ...orders, name: `copy-${wanted.length}` });
      subscriptions.want(wanted);
      return good(request);
    });
    const { subscriptions } = subscribeAt([nacos.port], { pushSubscriptions: 1_000_000 });
    await expect.poll(() => subscriptions.covers).toBe(true);
  });

  it('does not cover the services if there are more than allowed subscriptions', async () => {
    const nacos = await server();
    const { subscriptions, reported } = subscribeAt([nacos.port], { pushSubscriptions: 1 });
    subscriptions.want([orders, { ...orders, name: 'billing' }]);
    await expect.poll(() => reported).toEqual(['covering']);
    expect(subscriptions.covers).toBe(false);
    const names = nacos.requests.map(({ body }) => body.serviceName);
    expect(names).toContain('orders');
    expect(names).not.toContain('billing');
  });

  it('can redirect the subscriber, which subscribes to everything again at the next server', async () => {
    const servers = [await server(), await server()] as const;
    const { subscriptions, reported } = subscribeAt(servers.map(({ port }) => port));
    await expect.poll(() => subscriptions.covers).toBe(true);
    const [first, second] = servingFirst(subscriptions, servers);
    first.send({
      type: 'ConnectResetRequest',
      body: { requestId: '9', serverIp: '127.0.0.1', serverPort: String(second.port - 1) },
    });
    await expect.poll(() => reported).toEqual(['covering', 'lost', 'covering']);
    expect(typesOf(second.requests)).toContain('SubscribeServiceRequest');
    expect(subscriptions.state).toContain(String(second.port - 1));
  });

  it('is left when HTTP calls leave it, because a frozen server does not end the connection', async () => {
    const servers = [await server(), await server()] as const;
    const { subscriptions, reported, use } = subscribeAt(servers.map(({ port }) => port));
    await expect.poll(() => subscriptions.covers).toBe(true);
    for (const each of servingFirst(subscriptions, servers)) use(each);
    await expect.poll(() => reported).toEqual(['covering', 'lost', 'covering']);
  });

  it('is used again after an outage, during which the other one was used', async () => {
    const servers = [await server(), await server()] as const;
    const { subscriptions, reported } = subscribeAt(servers.map(({ port }) => port));
    await expect.poll(() => subscriptions.covers).toBe(true);
    const [first, second] = servingFirst(subscriptions, servers);
    first.close();
    await expect.poll(() => reported).toEqual(['covering', 'lost', 'covering']);
    await server(good, first.port);
    second.close();
    await expect.poll(() => reported.length).toBe(5);
    expect(subscriptions.covers).toBe(true);
  });
});

describe('a registry that does not push correctly', () => {
  it.each<[string, (request: Message) => Message | Buffer | undefined]>([
    ['never answers', () => undefined],
    ['answers garbage', () => Buffer.from('<html>')],
    ['answers what is no object', () => ({ type: 'X', body: [] as never })],
    ['refuses', () => ({ type: 'ErrorResponse', body: { resultCode: 500, errorCode: 403 } })],
    [
      'never knows the connection',
      (request) =>
        request.type === 'ServerCheckRequest'
          ? good(request)
          : { type: 'ErrorResponse', body: { resultCode: 500, errorCode: 301 } },
    ],
  ])('covers nothing if it %s, and is asked again later', async (_what, answer) => {
    const nacos = await server(answer);
    const { subscriptions, reported } = subscribeAt([nacos.port]);
    const checks = (): number =>
      nacos.requests.filter(({ type }) => type === 'ServerCheckRequest').length;
    await expect.poll(checks).toBeGreaterThan(1);
    expect(subscriptions.covers).toBe(false);
    expect(subscriptions.state).toContain(`127.0.0.1:${nacos.port - 1}`);
    expect(reported).toEqual([]);
  });

  it('does not prevent the subscriber from stopping if it never answers', async () => {
    const nacos = await server(() => undefined);
    const { subscriptions } = subscribeAt([nacos.port], { requestTimeoutMs: 3_600_000 });
    await expect.poll(() => nacos.requests.length).toBe(1);
    const stopped = vi.fn();
    void subscriptions.stop().then(stopped);
    await expect.poll(() => stopped).toHaveBeenCalled();
  });

  it('covers nothing if it rejects a subscription', async () => {
    const nacos = await server((request) =>
      request.type === 'SubscribeServiceRequest'
        ? { type: 'ErrorResponse', body: { resultCode: 403, message: 'no right' } }
        : good(request),
    );
    const { subscriptions, reported } = subscribeAt([nacos.port]);
    await expect.poll(() => subscriptions.state).toContain('no right');
    expect(subscriptions.covers).toBe(false);
    expect(reported).not.toContain('covering');
  });

  it.each([
    ['garbage', Buffer.from('<html>')],
    ['a push without a service', { type: 'NotifySubscriberRequest', body: {} }],
  ])('is disconnected for a while if it sends %s', async (_what, message) => {
    const nacos = await server();
    const { subscriptions, reported } = subscribeAt([nacos.port]);
    await expect.poll(() => subscriptions.covers).toBe(true);
    nacos.send(message);
    await expect.poll(() => reported).toEqual(['covering', 'lost', 'covering']);
  });

  it('can send unknown messages, which are ignored', async () => {
    const nacos = await server();
    const { subscriptions, reported } = subscribeAt([nacos.port]);
    await expect.poll(() => subscriptions.covers).toBe(true);
    nacos.send({ type: 'OfALaterVersionRequest', body: { requestId: '1' } });
    nacos.send(pushOf('orders'));
    await expect.poll(() => reported).toEqual(['covering', 'default/orders']);
  });
});
