import { describe, expect, it } from 'vitest';
import type { Result } from '../../result.ts';
import type { Transacted } from './api.ts';
import type { EncodedOperation } from './transaction-wire.ts';
import { createTransactions } from './transactions.ts';

const never = new AbortController().signal;
const nodeFirst: EncodedOperation = '{"Node":{}}';
const deletion = (id: string): EncodedOperation => JSON.stringify({ id });

/**
 * A Consul that rejects the ids for which `rejects` returns a message, and remembers what it received.
 */
function consul(rejects: (id: string) => string | undefined = () => undefined) {
  const sent: (readonly EncodedOperation[])[] = [];
  const transactions = createTransactions(
    {
      transact(operations): Promise<Result<Transacted>> {
        sent.push(operations);
        const errors = new Map<number, string>();
        for (const [at, each] of operations.entries()) {
          const { id } = JSON.parse(each) as { readonly id?: string };
          const message = id === undefined ? undefined : rejects(id);
          if (message !== undefined) errors.set(at, message);
        }
        const value: Transacted = errors.size === 0 ? { done: true } : { done: false, errors };
        return Promise.resolve({ ok: true, value });
      },
    },
    nodeFirst,
  );
  return { transactions, sent };
}

describe('transactions', () => {
  it('combine what is submitted together, begin with the node, and have at most 128 operations', async () => {
    const { transactions, sent } = consul();
    const ids = Array.from({ length: 300 }, (_, at) => `i${at}`);
    const all = await Promise.all(ids.map((id) => transactions.submit([deletion(id)], never)));
    expect(all.every((each) => each.ok && each.value.done)).toBe(true);
    expect(sent.every(([first]) => first === nodeFirst)).toBe(true);
    expect(sent.every(({ length }) => length <= 128)).toBe(true);
    expect(sent.length).toBe(3);
  });

  it('respect the limit of an older Consul, once it has named it', async () => {
    const sizes: number[] = [];
    const transactions = createTransactions(
      {
        transact(operations) {
          sizes.push(operations.length);
          // The message of agent/txn_endpoint.go before 1.14.
          const message = `Transaction contains too many operations (${operations.length} > 64)`;
          return Promise.resolve(
            operations.length > 64
              ? { ok: false, error: { kind: 'refused', status: 413, code: '', message } }
              : { ok: true, value: { done: true } },
          );
        },
      },
      nodeFirst,
    );
    const ids = Array.from({ length: 300 }, (_, at) => `i${at}`);
    const all = await Promise.all(ids.map((id) => transactions.submit([deletion(id)], never)));
    expect(all.every((each) => each.ok && each.value.done)).toBe(true);
    expect(sizes.filter((size) => size > 64).length).toBeLessThanOrEqual(2);
    expect(await transactions.read(ids.map(deletion), never)).toEqual({
      ok: true,
      value: new Map(),
    });
  });

  it('fail only for callers whose part was refused', async () => {
    const { transactions, sent } = consul((id) => (id === 'i7' ? 'index is stale' : undefined));
    const ids = Array.from({ length: 20 }, (_, at) => `i${at}`);
    const all = await Promise.all(ids.map((id) => transactions.submit([deletion(id)], never)));
    for (const [at, each] of all.entries()) {
      expect(each).toMatchObject({ ok: true, value: { done: at !== 7 } });
    }
    expect(sent.at(-1)).toHaveLength(20);
  });

  it('respect the size that Consul accepts', async () => {
    const { transactions, sent } = consul();
    const large = (id: string): EncodedOperation => deletion(id + 'x'.repeat(200_000));
    await Promise.all(['a', 'b', 'c'].map((id) => transactions.submit([large(id)], never)));
    expect(sent.map(({ length }) => length)).toEqual([3, 2]);
  });

  it('fail for all callers if the node is refused', async () => {
    const transactions = createTransactions(
      {
        transact: () =>
          Promise.resolve({
            ok: true,
            value: { done: false, errors: new Map([[0, 'Permission denied']]) },
          }),
      },
      nodeFirst,
    );
    const both = await Promise.all([
      transactions.submit([deletion('a')], never),
      transactions.submit([deletion('b')], never),
    ]);
    for (const each of both) {
      expect(each).toEqual({ ok: true, value: { done: false, message: 'Permission denied' } });
    }
  });

  it('reject if the caller aborts', async () => {
    const { transactions } = consul();
    const aborted = AbortSignal.abort(new Error('not any more'));
    await expect(transactions.submit([deletion('a')], aborted)).rejects.toThrow('not any more');
  });
});

it('does not send a write whose term has ended while it waited', async () => {
  const { transactions, sent } = consul();
  const term = new AbortController();
  const late = transactions.submit([deletion('late')], term.signal);
  term.abort(new Error('the term is over'));
  await expect(late).rejects.toThrow('the term is over');
  await transactions.submit([deletion('next')], never);
  expect(sent.flat()).toEqual([nodeFirst, deletion('next')]);
});

it.each([
  ['registrations', 7, [true, true]],
  ['removals, whose answers name no index', 0, [true, false]],
])('tells whether large transactions are an import: %s', async (_what, index, expected) => {
  const seen: boolean[] = [];
  const transact = () => {
    seen.push(transactions.awaitsIndex);
    return Promise.resolve({ ok: true, value: { done: true, index } } as const);
  };
  const transactions = createTransactions({ transact }, '{}');
  const submit = () => transactions.submit(['{}'], new AbortController().signal);
  for (const length of [20, 20, 1]) await Promise.all(Array.from({ length }, submit));
  expect(seen).toEqual([...expected, false]);
});
