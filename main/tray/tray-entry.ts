// The entries of the tray's menu, as plain data.

import type { PauseDirection } from '../../proto/control/pause-choices.ts';
import type { Target } from '../../proto/control/transport.ts';
import type { UpdateStep } from '../../proto/ipc/update.ts';
import type { SiteTone } from '../../proto/status/site-kinds.ts';

/** One shape each (build/icons/shapes.ts). */
export type TrayIcon =
  | 'starting'
  | 'in-sync'
  | 'catching-up'
  | 'degraded'
  | 'holding'
  | 'paused'
  | 'unknown'
  | 'stopped'
  | 'cannot-start';

export type TrayAction =
  | { readonly do: 'open'; readonly page: string }
  | { readonly do: 'update'; readonly step: UpdateStep }
  /** The end of a pause counts from the click, not from when the menu was made. */
  | {
      readonly do: 'pause';
      readonly direction: PauseDirection;
      readonly untilMs: () => number | undefined;
      readonly at?: Target | undefined;
    }
  /** An empty site stands for all. */
  | { readonly do: 'resume'; readonly site: string; readonly at?: Target }
  | { readonly do: 'restart-site'; readonly at: Target }
  | { readonly do: 'start' | 'stop' | 'restart' }
  | { readonly do: 'copy' | 'help' | 'about' | 'quit' };

export type MenuIcon = TrayIcon | `sign-${SiteTone}`;

interface Labelled {
  readonly label: string;
  readonly icon?: MenuIcon;
  /** Whether the label has a measurement, whose changes are not worth a new menu at once. */
  readonly isMeasured?: boolean;
}

type Line = Labelled & { readonly kind: 'line' };
type Item = Labelled & { readonly kind: 'item'; readonly action: TrayAction };
type Submenu = Labelled & { readonly kind: 'submenu'; readonly entries: readonly TrayEntry[] };

export type TrayEntry = Line | Item | Submenu | { readonly kind: 'separator' };

export const separator: TrayEntry = { kind: 'separator' };

export function line(label: string): Line {
  return { kind: 'line', label };
}

export function item(label: string, action: TrayAction): Item {
  return { kind: 'item', label, action };
}

export function submenu(label: string, entries: readonly TrayEntry[]): Submenu {
  return { kind: 'submenu', label, entries };
}

/** Returns the menu without the labels that have a measurement. */
export function withoutMeasurements(menu: readonly TrayEntry[]): readonly TrayEntry[] {
  return menu.map((entry) => {
    if (entry.kind === 'submenu') return { ...entry, entries: withoutMeasurements(entry.entries) };
    return entry.kind !== 'separator' && entry.isMeasured === true
      ? { ...entry, label: '' }
      : entry;
  });
}
