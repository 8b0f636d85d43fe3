import { expect, it } from 'vitest';
import { commandForManager } from './why-command.ts';

it.each([
  ['reopen', 'old', 'syncer retire old --undo --at lab-1'],
  ['resume-there', 'hub', 'syncer resume lab-1'],
  ['resume', '--yes', ''],
  ['resume', 'a & b', ''],
  ['constructor', '', ''],
])('gives a manager for %s “%s” the command “%s”', (verb, target, command) => {
  expect(commandForManager({ verb, target }, 'orders', 'lab-1')).toBe(command);
});
