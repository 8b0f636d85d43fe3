import { describe, expect, it } from 'vitest';
import { renderSentence } from '../../../proto/status/health.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import { because } from '../../model/reason.ts';
import type { AuditEntry } from '../../store/ports.ts';
import { incidentText } from './incident-text.ts';
import { Incidents } from './incidents.ts';

/** Local time, so that the texts are the same in every time zone. */
const startMs = new Date(2026, 4, 6, 4, 50, 0).getTime();

/** `seconds action:reason site ×count`, one a line; the instances are numbered. */
function take(incidents: Incidents, story: string): void {
  for (const line of story.trim().split('\n')) {
    const [second = '', word = '', site = '', times = '×1'] = line.trim().split(/\s+/);
    const [action = ''] = word.split(':');
    for (let at = 0; at < Number(times.slice(1)); at++) {
      incidents.take({
        timeMs: startMs + Number(second) * 1000,
        action,
        service: 'orders',
        cluster: site === '-' ? '' : site,
        instance: `i-${at}`,
        reason: reasons[word] ?? because('written', { revision: 1 }),
      });
    }
  }
}

const reasons: Readonly<Record<string, AuditEntry['reason']>> = {
  'removed:expired': because('policy-over', { cluster: 'beijing', policy: 'grace' }),
  'removed:approved': because('person-approved'),
  'removed:retired': because('retired', { cluster: 'beijing' }),
  'removed:rule': because('excluded', { rule: 'no-lab' }),
  'started:stopped': because('ran-again', { time: { durationMs: 5_000 }, how: 'stopped' }),
  'started:restarted': because('ran-again', { time: { durationMs: 2_000 }, how: 'restarted' }),
  'paused:both': because('both-directions', { direction: 'both' }),
  'origin-away': because('registry-away', { cause: 'unreachable', detail: 'none' }),
  silent: because('silent-for', { time: { durationMs: 5_000 } }),
  started: because('ran-again', { time: { durationMs: 40_000 }, how: 'ended' }),
  'registry-away': because('registry-away', { cause: 'refused_rights', detail: '401' }),
};

function notable(incidents: Incidents, locale: 'en' | 'zh-CN' = 'en'): readonly string[] {
  const say = createTranslator(locale);
  return incidents.all.map((each) => renderSentence(incidentText(each), say, startMs));
}

describe('incidents', () => {
  it.each([
    [
      'a silence, the copies removed meanwhile, and the return',
      `5 silent beijing
       69 removed:expired beijing ×66
       90 heard beijing
       97 created beijing ×66`,
      [
        'beijing silent from 04:50:00 to 04:51:30; 66 copies removed at 04:51:09; back at 04:51:37.',
      ],
    ],
    [
      'a silence that goes on, beside changes of another site',
      `5 silent beijing
       6 created wuhan ×3
       7 updated wuhan
       69 removed:expired beijing`,
      [
        'Copies of wuhan: 3 added, 1 changed, from 04:50:06 to 04:50:07.',
        'beijing silent since 04:50:00; 1 copy removed at 04:51:09.',
      ],
    ],
    [
      'a link that flaps',
      `5 silent beijing
       10 heard beijing
       30 silent beijing
       40 heard beijing`,
      ['beijing silent from 04:50:00 to 04:50:40 (2 times).'],
    ],
    [
      'only some copies come back',
      `0 left beijing
       5 removed:expired beijing ×3
       9 heard beijing
       10 created beijing ×2`,
      [
        'beijing stopped deliberately, away from 04:50:00 to 04:50:09; 3 copies removed at 04:50:05; 2 of them back by 04:50:10.',
      ],
    ],
    [
      'pauses: resuming all sites ends every pause',
      `0 paused beijing
       1 paused -
       9 resumed -`,
      [
        'Import from all sites paused from 04:50:01 to 04:50:09.',
        'Import from beijing paused from 04:50:00 to 04:50:09.',
      ],
    ],
    [
      'held removals until the last is decided',
      `0 held beijing ×5
       5 approved beijing ×2
       6 removed:approved beijing ×2
       7 kept beijing`,
      [
        '5 removals from beijing held since 04:50:00, 2 still to be decided; 2 approved by an operator; 1 kept by an operator; 2 copies removed at 04:50:06.',
      ],
    ],
    [
      'held removals that settled themselves',
      `0 held beijing ×2
       8 settled beijing ×2`,
      ['2 removals from beijing held from 04:50:00 to 04:50:08.'],
    ],
    [
      'a refused login, and a restart',
      `0 registry-away -
       9 registry-back -
       60 started -`,
      [
        'This syncer ended unexpectedly, and did not run from 04:50:20 to 04:51:00.',
        'The registry here refused the login from 04:50:00 to 04:50:09.',
      ],
    ],
    [
      'a site that a person has closed, until it connects again',
      `0 retired beijing
       1 removed:retired beijing ×9
       50 heard beijing`,
      ['beijing retired by an operator from 04:50:00 to 04:50:50; 9 copies removed at 04:50:01.'],
    ],
    [
      'approved removals, even if the site falls silent meanwhile',
      `0 held beijing ×2000
       200 approved beijing ×2000
       201 removed:approved beijing ×1971
       206 silent beijing
       207 removed:approved beijing ×29`,
      [
        'beijing silent since 04:53:21.',
        '2,000 removals from beijing held from 04:50:00 to 04:53:20; 2,000 approved by an operator; 2,000 copies removed from 04:53:21 to 04:53:27.',
      ],
    ],
    [
      'removals by a rule, which a silence has not caused',
      `5 silent beijing
       9 removed:rule beijing ×4`,
      ['Copies of beijing: 4 removed, at 04:50:09.', 'beijing silent since 04:50:00.'],
    ],
    [
      'a copy that is kept again much later',
      `0 held beijing
       5 kept beijing
       900 kept beijing`,
      ['1 removal from beijing held from 04:50:00 to 04:50:05; 1 kept by an operator.'],
    ],
    [
      'an invitation: a new site, and no stop',
      `2 started:restarted -
       30 joined shanghai`,
      ['shanghai joined at 04:50:30.'],
    ],
    [
      'a stop and a crash, each by itself',
      `5 started:stopped -
       60 started -`,
      [
        'This syncer ended unexpectedly, and did not run from 04:50:20 to 04:51:00.',
        'This syncer was stopped, and did not run from 04:50:00 to 04:50:05.',
      ],
    ],
    [
      'a registry that answers again while its applications are awaited',
      `0 origin-away beijing
       20 origin-waits beijing
       300 origin-back beijing`,
      [
        'The registry of beijing did not answer from 04:50:00 to 04:50:20; applications then had until 04:55:00 to register again.',
      ],
    ],
    [
      'a silence that ends when its site is retired',
      `5 silent beijing
       50 retired beijing`,
      [
        'beijing retired by an operator since 04:50:50.',
        'beijing silent from 04:50:00 to 04:50:50.',
      ],
    ],
    [
      'writes that the registry refuses',
      `0 failed beijing ×2
       3 refused beijing`,
      ['3 writes for beijing refused by the registry from 04:50:00 to 04:50:03.'],
    ],
    [
      'two periods of changes with a pause between them',
      `0 created beijing
       300 removed beijing`,
      ['Copies of beijing: 1 removed, at 04:55:00.', 'Copies of beijing: 1 added, at 04:50:00.'],
    ],
  ])('are %s', (_name, story, expected) => {
    const incidents = new Incidents();
    take(incidents, story);
    expect(notable(incidents)).toEqual(expected);
    for (const text of notable(incidents, 'zh-CN')) expect(text).not.toMatch(/[{}]|undefined|NaN/);
  });

  it('survive an import, which is a single incident', () => {
    const incidents = new Incidents();
    take(incidents, '0 paused beijing\n9 resumed beijing\n10 created wuhan ×150000');
    expect(notable(incidents)).toEqual([
      'Copies of wuhan: 150,000 added, at 04:50:10.',
      'Import from beijing paused from 04:50:00 to 04:50:09.',
    ]);
  });

  it('are limited in number, and mere changes displace no important one', () => {
    const incidents = new Incidents();
    take(incidents, '0 paused beijing');
    const gone = new Set<number>();
    for (let hour = 1; hour < 400; hour++) {
      const entry = { action: 'created', cluster: 'wuhan', service: 'orders', instance: 'i' };
      const timeMs = startMs + hour * 3_600_000;
      const changed = incidents.take({ ...entry, timeMs, reason: because('instance-missing') });
      for (const each of changed) if (!('kind' in each)) gone.add(each.id);
    }
    expect(incidents.all).toHaveLength(201);
    expect(gone.size).toBe(199);
    expect(incidents.all.at(-1)?.kind).toBe('paused');
  });

  it('follow the list of held removals, which other replicas decide about too', () => {
    const incidents = new Incidents();
    take(incidents, '0 held beijing ×5');
    const setWaiting = (second: number, waiting: number) => {
      const about = { cluster: 'beijing', service: '', instance: '', reason: because('differs') };
      incidents.setWaiting('beijing', waiting, { ...about, timeMs: startMs + second * 1000 });
      return notable(incidents)[0];
    };
    expect(setWaiting(5, 2)).toBe(
      '5 removals from beijing held since 04:50:00, 2 still to be decided.',
    );
    expect(setWaiting(9, 0)).toBe('5 removals from beijing held from 04:50:00 to 04:50:09.');
    expect(setWaiting(600, 3)).toBe(
      '3 removals from beijing held since 05:00:00, 3 still to be decided.',
    );
  });

  it('continue after a restart', () => {
    const before = new Incidents();
    take(before, '5 silent beijing\n9 removed:expired beijing');
    const after = new Incidents(JSON.parse(JSON.stringify(before.all)) as typeof before.all);
    expect(after.isOpen('silent', 'beijing')).toBe(true);
    take(after, '60 heard beijing\n61 created beijing');
    expect(notable(after)).toEqual([
      'beijing silent from 04:50:00 to 04:51:00; 1 copy removed at 04:50:09; back at 04:51:01.',
    ]);
  });
});

it('does not tell a pause of both directions as one of the import', () => {
  const incidents = new Incidents();
  take(
    incidents,
    '0 paused -\n5 resumed -\n9 paused:both -\n12 resumed -\n15 paused -\n18 paused:both -',
  );
  expect(incidents.all.map(({ reason }) => reason.key === 'reason.both-directions')).toEqual([
    true,
    true,
    false,
  ]);
});
