// Its definition is invalid.
import { animal } from './herd.ts';

export const driver = { ...animal('wrong'), kind: 'Two Words' };
