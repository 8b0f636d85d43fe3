// What the desktop program adds to the support bundle, and its short form for the clipboard.

import type { ControlLink } from '../../proto/control/link.ts';
import type { Target } from '../../proto/control/transport.ts';
import type { BundleFile, DaemonProcess } from '../../proto/ipc/contract.ts';
import { anonymise } from '../../proto/support-bundle/anonymise.ts';
import { aboutProgram, collectBundle } from '../../proto/support-bundle/collect.ts';

export interface BundleSources {
  readonly version: string;
  readonly process: () => DaemonProcess;
  readonly settingsText: () => string;
  readonly control: () => ControlLink;
}

/** The bundle of a managed site has none of this machine's files. */
export function collectDesktopBundle(
  sources: BundleSources,
  at: Target | undefined,
): Promise<readonly BundleFile[]> {
  const own = () => sources.control().client();
  if (at !== undefined) return collectBundle(sources.version, async () => (await own()).at(at));
  return collectBundle(sources.version, own, {
    'process.json': sources.process,
    'desktop-settings.yaml': sources.settingsText,
  });
}

/** A few lines for pasting into a message. */
export function summaryOf(sources: BundleSources, sentence: string): string {
  const { state, pid, restarts, reason, lastLines } = sources.process();
  return anonymise(
    [
      sentence,
      ...Object.entries(aboutProgram(sources.version)).map(([name, value]) => `${name}: ${value}`),
      `daemon: ${state}${pid === undefined ? '' : `, process ${pid}`}, restarts ${restarts}`,
      ...(reason === '' ? [] : [`reason: ${reason}`]),
      ...lastLines,
    ].join('\n'),
  );
}
