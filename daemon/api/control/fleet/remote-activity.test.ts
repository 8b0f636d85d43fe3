import { expect, it } from 'vitest';
import { changesSomething } from '../../../../proto/control/request-spec.ts';
import { requests, type ControlMethod } from '../../../../proto/control/requests.ts';
import { SyncerError } from '../../../../proto/errors.ts';
import { renderText } from '../../../../proto/status/health.ts';
import { createTranslator } from '../../../../proto/text/translate.ts';
import type { AuditEntry } from '../../../store/ports.ts';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import { RemoteActivity } from './remote-activity.ts';

const person = { name: 'ada', via: 'local', role: 'administrator' };
const signed = { manifest: JSON.stringify({ version: '9.1.0', files: [] }) };
const away = new SyncerError('manage.away', { site: 'lab' });

function start() {
  const entries: AuditEntry[] = [];
  const clock = new VirtualClock();
  const activity = new RemoteActivity({ append: (entry) => void entries.push(entry) }, clock);
  const send = (method: ControlMethod, request: object, answer: object = {}, node = ''): void => {
    const sent = { method, site: 'lab', node, person, request };
    if (answer instanceof Error) activity.failed(sent, answer);
    else activity.answered(sent, answer);
  };
  const texts = () => entries.map(({ reason }) => renderText(reason, createTranslator('en'), 0));
  return { activity, clock, entries, send, texts };
}

it('records every request that changes something, with person and site, and no other', () => {
  const preparations = ['offerUpgrade', 'offerInstaller', 'sendProgram'];
  for (const method of Object.keys(requests) as ControlMethod[]) {
    const { activity, entries, send } = start();
    send(method, { dryRun: true });
    send(method, { action: 'plan' });
    send(method, {});
    activity.close();
    const isRecorded = changesSomething(requests[method]) && !preparations.includes(method);
    const entry = { action: 'managed', cluster: 'lab', by: person };
    expect(entries, method).toMatchObject(isRecorded ? [entry] : []);
  }
});

it('names the keys and the result of a change, and none of its values', () => {
  const { entries, send, texts } = start();
  const request = { changes: [{ key: 'notify.secret', valueJson: '"hunter2"' }] };
  send('applyConfig', request, { problems: [] });
  send('applyConfig', request, { problems: [{ code: 'config.local-only', key: 'hunter2' }] });
  send('applyConfig', request, new SyncerError('request.wrong-argument', { value: 'hunter2' }));
  send('applyConfig', request, new SyncerError('manage.timeout', { site: 'lab' }));
  send('invite', {}, { code: 'hunter2' });
  expect(texts()).toEqual([
    'change settings (notify.secret) at lab: done',
    'change settings (notify.secret) at lab: not done (config.local-only)',
    'change settings (notify.secret) at lab: not done (request.wrong-argument)',
    'change settings (notify.secret) at lab: not confirmed (manage.timeout)',
    'invite at lab: done',
  ]);
  expect(JSON.stringify(entries)).not.toContain('hunter2');
});

it('records a deed at three syncers once, a syncer that failed, and each repetition', () => {
  const { send, texts } = start();
  for (const node of ['c', 'b', 'a']) send('restart', {}, {}, node);
  for (const node of ['c', 'b']) send('restart', {}, {}, node);
  for (let retry = 0; retry < 3; retry += 1) send('restart', {}, away, 'a');
  expect(texts()).toEqual([
    'restart at lab: done',
    'restart at lab: done',
    'restart at lab/a: not done (manage.away)',
  ]);
});

type Ending = (run: ReturnType<typeof start>) => unknown;
const undone = { version: '9.1.0', reason: 'exited' };

it.each<[string, Ending]>([
  ['done', ({ send }) => send('confirmUpgrade', { version: '9.1.0' })],
  ['done', ({ send }) => send('getUpgrade', {}, { version: '9.1.0' })],
  ['undone by the site (exited)', ({ send }) => send('getUpgrade', {}, { version: '9', undone })],
  ['not confirmed', ({ clock }) => clock.advanceAsync(3_600_000)],
  ['not confirmed', ({ activity }) => activity.close()],
])('gives a whole upgrade one entry: %s', async (result, end) => {
  const run = start();
  const { activity, send, texts } = run;
  send('offerUpgrade', { signed });
  for (const answer of [{}, away, {}]) send('sendProgram', {}, answer);
  send('startUpgrade', { signed });
  // The warning of an earlier attempt is still there.
  send('getUpgrade', {}, { version: '9', switching: true, undone });
  send('getUpgrade', {}, away);
  send('getUpgrade', {}, { version: '9.1.0', trial: {} });
  send('confirmUpgrade', { version: '9.1.0' }, away);
  await end(run);
  activity.close();
  expect(texts()).toEqual([`upgrade (9.1.0) at lab: ${result}`]);
});
