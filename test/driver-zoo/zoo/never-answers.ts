// Its writes never finish.
import { animal } from './herd.ts';

export const driver = animal('mute', () => ({ putInstance: () => new Promise(() => undefined) }));
