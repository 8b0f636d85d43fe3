// The About dialog: versions for a report, and the licences of everything included.

import { existsSync } from 'node:fs';
import path from 'node:path';
import { clipboard, dialog, shell } from 'electron';
import type { Translate } from '../../proto/text/translate.ts';

export interface AboutOptions {
  readonly version: string;
  /** Of the daemon that answers; `undefined`: none does. */
  readonly daemonVersion: string | undefined;
  /** Of this product. */
  readonly license: string;
}

/** Shows it until it is closed. */
export async function showAbout(parts: AboutOptions, t: Translate): Promise<void> {
  const { electron, chrome, node } = process.versions;
  const detail = [
    t('desktop.about.daemon', { version: parts.daemonVersion ?? '–' }),
    `Electron ${electron}, Chromium ${chrome}, Node ${node}`,
    `${process.platform} ${process.arch}`,
    t('desktop.about.license'),
  ].join('\n');
  const message = `ServiceCenter Syncer ${parts.version}`;
  const { response } = await dialog.showMessageBox({
    type: 'info',
    message,
    detail,
    buttons: [t('desktop.about.close'), t('desktop.about.licenses'), t('desktop.about.copy')],
    defaultId: 0,
    cancelId: 0,
  });
  if (response === 2) await clipboard.writeText(`${message}\n${detail}`);
  if (response !== 1) return;
  // Electron brings the licences of what it is made of beside its program.
  const others = path.join(path.dirname(process.execPath), 'LICENSES.chromium.html');
  for (const file of [parts.license, others]) if (existsSync(file)) await shell.openPath(file);
}
