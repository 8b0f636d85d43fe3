// What the packages without a desktop are made from.

import type { StageInput } from '../stage.ts';
import type { HeadlessForm } from '../target.ts';

export interface HeadlessInput extends Omit<StageInput, 'stage'> {
  readonly output: string;
  readonly version: string;
  readonly forms: readonly HeadlessForm[];
  readonly quick: boolean;
}
