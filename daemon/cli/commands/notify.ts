// `syncer notify`: sends a test message to every webhook. Needs no daemon.

import { exitCodes, SyncerError } from '../../../proto/errors.ts';
import { describeWebhookTest } from '../../../proto/text/webhook-test.ts';
import { receiversOf } from '../../monitor/notify/receivers.ts';
import type { CommandSpec } from '../command.ts';
import { loadFrom, orOfService } from '../config-options.ts';
import { configOptions } from '../config/flags.ts';
import { refused } from '../problem-list.ts';
import { runningConfig } from '../running-config.ts';
import { markOf } from '../style.ts';

export const notifyCommand: CommandSpec = {
  name: 'notify',
  about: 'cli.about.notify',
  examples: [
    'syncer notify --config /etc/syncer/syncer.yaml',
    'syncer notify --notify-url https://hooks.example.com/services/T0/B0/x',
  ],
  options: configOptions,
  local: true,
  ownDataDir: true,
  exits: ['config'],
  async run(session, _args, given) {
    // The file of the running daemon, or the one that it would read.
    const { options } = await runningConfig(session, given).catch(() => ({
      options: orOfService(given, session.io),
    }));
    const { config, problems } = loadFrom(options, session.io);
    if (config === undefined) throw refused(session, problems);
    const { clusterName: cluster, node, notify } = config;
    if (receiversOf(notify).length === 0) throw new SyncerError('notify.no-receiver');
    const { version } = session;
    // Loaded here, because it is large and no other command needs it.
    const { sendTest } = await import('../../monitor/notify/notifier.ts');
    const results = await sendTest(notify, { cluster, node, version, clock: session.io.clock });
    if (session.json) {
      const rows = results.map(({ receiver: { host, form, key }, result }) => ({
        host,
        form,
        key,
        ...result,
      }));
      session.printJson({ receivers: rows });
    }
    for (const { receiver, result } of session.json ? [] : results) {
      const { name: host, form, key } = receiver;
      const { mark, tone } = markOf(result.ok ? 'ok' : 'fail');
      const { text, remedy } = describeWebhookTest({ host, form, key, ...result }, session.t);
      session.paragraph(text, '  ', `${session.style.paint(mark, tone)} `);
      if (!result.ok) session.paragraph(remedy, '  ', '  ');
    }
    return results.every(({ result }) => result.ok) ? exitCodes.ok : exitCodes.unavailable;
  },
};
