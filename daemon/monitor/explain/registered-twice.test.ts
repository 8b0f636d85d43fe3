import { describe, expect, it } from 'vitest';
import { renderText } from '../../../proto/status/health.ts';
import { because } from '../../model/reason.ts';
import { factsOf, found, nowMs, say } from './facts.fixture.ts';
import { siteLines } from './sites.ts';
import { answerTo } from './situation.fixture.ts';

const reason = because('registered-twice', { cluster: 'beijing' });
const twin = found('shanghai', 'left-out', { reason });

describe('an application that registers at both sites of a move', () => {
  it('is explained by the instance that consumers get', () => {
    const instances = [found('beijing', 'native', { status: 'DOWN' }), twin];
    expect(answerTo('payments', { instances }).sentence).toContain('DOWN');
    const lines = siteLines(factsOf('payments', { instances }));
    expect(renderText(lines[1]!.text, say, nowMs)).toBe('offers 1 instance, 1 UP');
  });

  it('is no conflict if only its other address was asked for', () => {
    expect(answerTo('10.0.0.7', { instances: [twin] }).sentence).toContain(
      'Consumers here get it once',
    );
  });
});
