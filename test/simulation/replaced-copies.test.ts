// The history calls a copy removed only if consumers have lost its address.

import { expect, it } from 'vitest';
import { encodeService } from '../../daemon/model/record-codec.ts';
import { defaultGuardLimits, defaultRules, type Rule } from '../../daemon/model/rules.ts';
import { incidentText } from '../../daemon/sync/history/incident-text.ts';
import { renderSentence } from '../../proto/status/health.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { instanceRecord, record, service, setUp } from './one-engine.ts';

it.for(['consul', 'servicecenter'])(
  'tells replaced, renamed and rewritten copies from removed ones at %s',
  async (kind) => {
    const { clock, start, snapshot, beat, driverExtras } = setUp();
    Object.assign(driverExtras, { kind });
    const engine = await start();
    const said = async (): Promise<string> => {
      beat(engine, 'f');
      await clock.advanceAsync(90_000);
      const last = engine.incidents.find(({ kind }) => kind === 'changes');
      return renderSentence(incidentText(last!), createTranslator('en'), clock.nowMs()).replace(
        /, (at|from) .*/,
        '',
      );
    };
    const importWith = (more: Partial<Rule>): void =>
      engine.setRules(
        { ...defaultRules, import: [{ match: {}, action: 'include', ...more }] },
        defaultGuardLimits,
      );
    snapshot(engine, 4);
    await clock.advanceAsync(90_000);

    const [peer, position] = [engine.peer('b'), { epoch: 'f', revision: 100 }];
    const returned = [0, 1, 2].map((index) =>
      instanceRecord(index, { instanceId: `new-${index}` }),
    );
    peer.snapshotBegin(position);
    peer.upsert([record('s/s', encodeService(service), 1), ...returned], clock.nowMs());
    peer.snapshotEnd(position, { state: 'healthy', reason: '' });
    expect(await said()).toBe('Copies of b: 3 replaced, 1 removed');

    const rename = { app: 'other' };
    importWith({ rename });
    expect(await said()).toBe('Copies of b: 3 replaced');
    importWith({ rename, endpoints: [{ from: '10.0.0.0/24', to: '10.9.0.0/24' }] });
    expect(await said()).toBe('Copies of b: 3 addresses rewritten');
    importWith({ action: 'exclude' });
    expect(await said()).toBe('Copies of b: 3 removed');
    void engine.stop(0);
    await clock.advanceAsync(1_000);
  },
);
