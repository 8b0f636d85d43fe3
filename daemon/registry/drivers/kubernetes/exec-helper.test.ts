import { expect, it } from 'vitest';
import { runHelper } from './exec-helper.ts';
import type { ExecHelper, KubeContext } from './kubeconfig.ts';

it.each([
  ['no-such-login', /not on the syncer's PATH \(.+\); .* absolute path as exec.command/],
  ['./no-such-login', /no-such-login does not exist; install it/],
])('says where it has looked for %s, and what to do', async (command, message) => {
  const helper = {
    command,
    folder: import.meta.dirname,
    args: [],
    env: [],
  } as unknown as ExecHelper;
  await expect(runHelper({} as KubeContext, helper, new AbortController().signal)).rejects.toThrow(
    message,
  );
});
