import type { ControlMethod } from '../../proto/control/requests.ts';
import type { Icon } from './icon.ts';

export interface MenuItem {
  /** Unique within its menu. */
  readonly text: string;
  /** A second line, such as the consequence. */
  readonly hint?: string;
  readonly icon?: Icon;
  readonly danger?: boolean;
  readonly disabled?: boolean;
  /** Starts a new group of items. */
  readonly divided?: boolean;
  /** A line above the item, about its whole group. */
  readonly heading?: string;
  /** As for a button: hides the item from people who may not send this request. */
  readonly does?: ControlMethod;
  readonly onselect: () => void;
}
