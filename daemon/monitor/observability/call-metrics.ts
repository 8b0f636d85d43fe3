// The metrics of calls through the pool, by site and never by instance. Each replica reports its own connections.

import { Counter, Gauge, type Registry } from '@prometheus-io/client';
import type { CallTraffic } from '../../model/calls.ts';
import type { CallFacts } from '../health/call-facts.ts';

type Sample = readonly [labels: Record<string, string>, value: number | undefined];

export function addCallMetrics(registry: Registry, facts: () => CallFacts | undefined): void {
  const add = (
    name: string,
    help: string,
    labelNames: string[],
    read: (now: CallFacts) => readonly Sample[],
  ): void => {
    const collect = (): void => {
      metric.reset();
      if (labelNames.length === 0) metric.remove();
      const now = facts();
      for (const [labels, value] of now === undefined ? [] : read(now)) {
        if (value !== undefined) metric.inc(labels, value);
      }
    };
    const options = {
      name: `syncer_calls_${name}`,
      help,
      labelNames,
      registers: [registry],
      collect,
    };
    const metric: Counter<string> | Gauge<string> = name.endsWith('_total')
      ? new Counter(options)
      : new Gauge(options);
  };
  const perDirection = (name: string, help: string, read: (traffic: CallTraffic) => number): void =>
    add(name, help, ['peer', 'direction'], ({ traffic }) =>
      traffic.map((each) => [{ peer: each.site, direction: each.direction }, read(each)]),
    );
  const perCalled = (
    name: string,
    help: string,
    read: (site: CallFacts['called'][number]) => number | undefined,
  ): void =>
    add(name, help, ['peer'], ({ called }) =>
      called.map((each) => [{ peer: each.site }, read(each)]),
    );

  add(
    'connections_total',
    'Connections through the pool, by result.',
    ['peer', 'direction', 'result'],
    ({ traffic }) =>
      traffic.flatMap(({ site: peer, direction, results }) =>
        Object.entries(results).map(([result, count]): Sample => [
          { peer, direction, result },
          count,
        ]),
      ),
  );
  perDirection('open_connections', 'Open connections through the pool.', ({ open }) => open);
  perDirection('sent_bytes_total', 'Bytes of calls sent to the peer.', (each) => each.sentBytes);
  perDirection(
    'received_bytes_total',
    'Bytes of calls from the peer.',
    (each) => each.receivedBytes,
  );
  perDirection(
    'connect_seconds_total',
    'Time that all successful connections took to connect.',
    (each) => each.connectMs / 1000,
  );
  perCalled('path_up', '1 while calls reach the peer; missing until that was tried.', ({ path }) =>
    path.state === 'unknown' ? undefined : Number(path.state === 'up'),
  );
  perCalled('round_trip_seconds', 'Round trip to the peer’s gateway.', ({ path }) =>
    path.state === 'up' ? path.roundTripMs / 1000 : undefined,
  );
  perCalled('ports', 'Ports of the peer’s copies.', ({ ports }) => ports);
  add('free_ports', 'Ports that new copies can get.', [], ({ imported }) => [
    [{}, imported?.freePorts],
  ]);
}
