import { expect, it } from 'vitest';
import { daemonContract, type DaemonHandlers } from '../../proto/ipc/contract.ts';
import { handlersOf } from './shown-handlers.ts';

const names = Object.keys(daemonContract) as (keyof DaemonHandlers)[];
const answering = (who: string) =>
  Object.fromEntries(names.map((name) => [name, () => who])) as unknown as DaemonHandlers;

it('never answers a request for a managed site from this machine', () => {
  const shown = { handlers: answering('program'), link: { handlers: answering('daemon') } };
  const handlers = handlersOf(() => shown);
  const answers = (request: object) =>
    new Set(names.map((name) => handlers[name](request as never, AbortSignal.abort())));
  expect(answers({})).toEqual(new Set(['program']));
  expect(answers({ at: { site: 'lab-1' } })).toEqual(new Set(['daemon']));
});
