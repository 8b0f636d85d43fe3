// The scheduled task. The installer that registers it runs in test/interop/windows.

import { expect, it } from 'vitest';
import { taskLines } from '../../build/package/windows/task.ts';
import { servicePaths } from '../../proto/service/paths.ts';

const { configFile, dataDirectory } = servicePaths('win32', {})!;
const task = taskLines('C:\\Syncer', dataDirectory).join('\n');

it('starts with the system, and has no trigger that would undo a stop', () => {
  expect(task).toContain('<BootTrigger/>');
  expect(task).not.toMatch(/Repetition|RestartOnFailure/);
});

it('runs the daemon under the command that restarts it after a crash', () => {
  expect(task).toContain(
    `system-service run --config "${configFile}" --data-dir "${dataDirectory}"`,
  );
});
