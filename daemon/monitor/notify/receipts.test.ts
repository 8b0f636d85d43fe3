import { expect, it } from 'vitest';
import type { GossipPool } from '../../mesh/gossip/pool.ts';
import { replicaReceipts, type Receipt } from './receipts.ts';

it('takes receipts only from the other replicas, and only readable ones', async () => {
  let handler: Parameters<GossipPool['answer']>[1] = () => undefined;
  const sent: Uint8Array[] = [];
  const receipts = replicaReceipts(
    {
      answer: (_, given) => (handler = given),
      query(_, payload) {
        sent.push(payload);
        return Promise.reject(new Error('the pool has shut down'));
      },
    },
    () => ['bj-2'],
  );
  const heard: Receipt[] = [];
  receipts.listen((receipt) => heard.push(receipt));
  const receipt = { receivers: ['a'], standing: ['b'] };
  receipts.send(receipt);
  for (const payload of [...sent, Buffer.from('{'), Buffer.from('{}')]) {
    for (const from of ['bj-2', 'sh-1']) await handler({ name: '', from, payload });
  }
  expect(heard).toEqual([receipt]);
});
