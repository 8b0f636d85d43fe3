import { Channel, credentials, Metadata, Server, ServerCredentials, status } from '@grpc/grpc-js';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { toServiceError } from '../../../../proto/control/error-transport.ts';
import { describeError, asSyncerError, SyncerError } from '../../../../proto/errors.ts';
import { ControlServiceService } from '../../../../proto/gen/syncer/control/v1/control.ts';
import { createTranslator } from '../../../../proto/text/translate.ts';
import { systemClock } from '../../../support/clock.ts';
import { Forwarder } from './forwarder.ts';

/** Sends a request to a site of that version, which answers with `failure`. */
async function sendTo(version: string, failure: object, node = ''): Promise<unknown> {
  const server = new Server();
  server.addService(ControlServiceService, {
    whoAmI: (_call: unknown, answer: (error: object) => void) => answer(failure),
  });
  const port = await promisify(server.bindAsync.bind(server))(
    '127.0.0.1:0',
    ServerCredentials.createInsecure(),
  );
  const address = `127.0.0.1:${port}`;
  const channel = new Channel(address, credentials.createInsecure(), {});
  const { signal } = new AbortController();
  const forwarder = new Forwarder({
    site: 'ops',
    version: '0.4.0',
    clock: systemClock,
    activity: { answered: () => undefined, failed: () => undefined },
    sites: {
      reporters: () => [],
      forget: () => undefined,
      noteRequest: () => undefined,
      noteInvitations: () => undefined,
    },
    channels: {
      roster: { has: () => true } as never,
      presentName: (site) => site,
      syncers: () => [{ site: 'lab', node: 'one', address, isAlive: true, version }],
      connect: async () => ({ channel, outdated: signal, close: () => channel.close() }),
    },
  });
  onTestFinished(() => {
    forwarder.close();
    server.forceShutdown();
  });
  const request = { site: 'lab', node, request: Buffer.alloc(0), timeoutMs: 0 };
  return Array.fromAsync(
    forwarder.send('whoAmI', request, { name: 'admin', via: 'local', role: 'viewer' }, signal),
  );
}

const ours = (code: SyncerError['code']) => toServiceError(new SyncerError(code));
const malformed = new Metadata();
malformed.set('syncer-error', 'token.unknown');
malformed.set('syncer-error-parameters-bin', Buffer.from('{"expects":"{"}'));

it.each([
  ['an older syncer', '0.3.0', { code: status.UNIMPLEMENTED }, 'manage.too-old'],
  ['an older replica', '0.3.0', ours('access.token'), 'manage.too-old'],
  ['a syncer that is starting', '0.4.0', { code: status.UNIMPLEMENTED }, 'manage.away'],
  ['a claim that our daemon is down', '0.4.0', ours('control.not-running'), 'manage.interrupted'],
  ['a claim that our daemon refuses', '0.4.0', ours('control.refused'), 'manage.bad-answer'],
  [
    'a malformed error',
    '0.4.0',
    { code: status.UNKNOWN, metadata: malformed },
    'manage.bad-answer',
  ],
  ['an error of the request', '0.4.0', ours('request.not-found'), 'request.not-found'],
])('explains %s', async (_name, version, failure, code) => {
  await expect(sendTo(version, failure)).rejects.toMatchObject({ code });
});

it('names the one of three syncers that refuses an upgrade', async () => {
  const error = await sendTo('0.4.0', ours('upgrade.off'), 'one').catch(
    (thrown: unknown) => thrown,
  );
  expect(describeError(asSyncerError(error), createTranslator('en')).text).toMatch(
    /^At one: Upgrades from afar are off/,
  );
});
