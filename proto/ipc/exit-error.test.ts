import { expect, it } from 'vitest';
import { exitErrorOf } from './exit-error.ts';

const said = (...lastLines: readonly string[]) => exitErrorOf({ reason: 'exit-78', lastLines });
const line = (level: string, msg: string) => JSON.stringify({ level, time: 1, msg });

it('is the error that was printed, without its remedy', () => {
  expect(said(line('info', 'starting'), '✗ Port 1 is taken.', '  → Take another.')).toBe(
    'Port 1 is taken',
  );
});

it('is the last error of the log where none was printed, and never a line of another kind', () => {
  const lines = [line('error', 'the name is taken.'), line('info', 'stopping: evicted')];
  expect(said(...lines)).toBe('the name is taken');
  expect(said(line('info', 'stopping: evicted'), '{"level":"err')).toBeUndefined();
});
