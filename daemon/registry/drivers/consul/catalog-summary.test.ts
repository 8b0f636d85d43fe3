import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { summarise, summariseCatalog } from './catalog-summary.ts';
import { AnswerError } from '../../http/json.ts';
import { decodeSummaries } from './wire.ts';

/** An instance is registered at a node, or removed. Each write has its own index. */
const writes = fc.array(
  fc.record({
    id: fc.integer({ min: 0, max: 4 }),
    node: fc.constantFrom('one', 'two'),
    leaves: fc.boolean(),
  }),
  { maxLength: 20 },
);

describe('the summary of a service', () => {
  it('changes with every write that changed something, and does not depend on the order', () => {
    fc.assert(
      fc.property(writes, fc.nat(20), (all, at) => {
        const held = new Map<string, { node: string; nodeAddress: string; modifyIndex: number }>();
        const summaries: { readonly summary: string; readonly content: string }[] = [];
        for (const [index, { id, node, leaves }] of all.entries()) {
          const key = `${node}/${id}`;
          if (leaves) held.delete(key);
          else held.set(key, { node, nodeAddress: `at ${node}`, modifyIndex: index + 1 });
          const listed = [...held.entries()].sort();
          summaries.push({
            summary: summarise(listed.map(([, each]) => each).reverse()),
            content: JSON.stringify(listed),
          });
          expect(summarise(held.values())).toBe(summaries.at(-1)?.summary);
        }
        const before = summaries[at];
        for (const after of summaries.slice(at)) {
          expect(after.summary === before?.summary).toBe(after.content === before?.content);
        }
      }),
    );
  });

  it('changes if a node has a new address', () => {
    const at = (nodeAddress: string) => summarise([{ node: 'n', nodeAddress, modifyIndex: 7 }]);
    expect(at('10.0.0.1')).not.toBe(at('10.0.0.2'));
    expect(summarise([])).toBe('');
  });

  it('is read from the answer with all nodes, without instances of the mesh and of peers', () => {
    const service = { ID: 'a', Service: 'orders', ModifyIndex: 7 };
    const found = summariseCatalog(
      decodeSummaries([
        {
          Node: 'n',
          Address: '10.0.0.1',
          Services: [
            service,
            { ...service, ID: 'b', Kind: 'typical' },
            { ID: 'p', Service: 'orders-proxy', Kind: 'connect-proxy', ModifyIndex: 8 },
          ],
        },
        { Node: 'empty', Address: '10.0.0.2', Services: null },
        // From another Consul, which is a peer of this one.
        { Node: 'far', PeerName: 'south', Address: '10.9.0.1', Services: [service] },
      ]),
    );
    const here = { node: 'n', nodeAddress: '10.0.0.1', modifyIndex: 7 };
    expect(found).toEqual(new Map([['orders', summarise([here, here])]]));
  });

  it('is never created from an answer in a wrong format', () => {
    fc.assert(
      fc.property(fc.jsonValue(), (body) => {
        try {
          expect(Array.isArray(decodeSummaries(body))).toBe(true);
        } catch (error) {
          expect(error).toBeInstanceOf(AnswerError);
        }
      }),
    );
  });
});
