import { describe, expect, it } from 'vitest';
import { renderText } from '../../../proto/status/health.ts';
import { because } from '../../model/reason.ts';
import { factsOf, found, nowMs, say, silent, site } from './facts.fixture.ts';
import { answerFromInstances } from './present.ts';
import { siteLines } from './sites.ts';

describe('the answer for each site', () => {
  it('lists what each site has, and counts those that have nothing', () => {
    const lines = siteLines(
      factsOf('payments', {
        instances: [found('beijing', 'native'), found('shanghai', 'in-sync', { status: 'DOWN' })],
        sites: [
          site('shanghai'),
          site('wuhan', silent),
          ...['a', 'b', 'c', 'd'].map((name) => site(name)),
        ],
      }),
    );
    expect(lines.map(({ cluster, text }) => [cluster, renderText(text, say, nowMs)])).toEqual([
      ['beijing', '1 instance of its own, 1 UP'],
      ['shanghai', 'offers 1 instance, 0 UP'],
      ['wuhan', 'silent for 4 min'],
      ['', '4 other sites do not offer it'],
    ]);
  });

  it('does not count a held copy as offered', () => {
    const instances = [found('shanghai', 'in-sync'), found('shanghai', 'held')];
    const [, line] = siteLines(factsOf('payments', { instances, sites: [site('shanghai')] }));
    expect(renderText(line!.text, say, nowMs)).toBe('offers 1 instance; 1 removal is held here');
  });

  it('counts a copy that waits for its replacement once, and does not call it unlisted', () => {
    const stateReason = because('place-later', { place: '' });
    const instances = [{ ...found('shanghai', 'kept'), stateReason }, found('shanghai', 'pending')];
    const facts = factsOf('payments', { instances, sites: [site('shanghai', { paused: true })] });
    expect(renderText(siteLines(facts)[1]!.text, say, nowMs)).toBe(
      'paused; offers 1 instance, 1 UP',
    );
    expect(answerFromInstances(facts)?.code).toBe('paused');
  });

  it('says which instances of a site are left out, also if local ones are here', () => {
    const instances = [found('beijing', 'native'), found('shanghai', 'left-out')];
    const lines = siteLines(factsOf('payments', { instances, sites: [site('shanghai')] }));
    expect(lines.map(({ text }) => renderText(text, say, nowMs))).toEqual([
      '1 instance of its own, 1 UP',
      'offers 1 instance, 1 UP; 1 left out here',
    ]);
  });
});
