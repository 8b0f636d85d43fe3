// Tags for tests that need more than Node. Where the need is not met, the test is skipped and listed with the reason.
//
//   it('is only open to its user', { tags: 'posix' }, …)       one test, or a `describe`
//   // @module-tag etcd                                        a whole file

import { spawnSync } from 'node:child_process';
import type { TestTagDefinition } from 'vitest/config';
import { isOnPath, missingProgram } from '../test/support/missing.ts';

const requirements = [
  {
    name: 'posix',
    description: 'it needs POSIX (signals, sh, file modes, symbolic links or Unix sockets)',
    isMet: process.platform !== 'win32',
  },
  {
    name: 'linux',
    description: 'it needs Linux (/proc, all of 127.0.0.0/8, or programs of Linux)',
    isMet: process.platform === 'linux',
  },
  {
    name: 'root',
    description: 'it needs root on Linux, with mounts of its own',
    isMet:
      process.getuid?.() === 0 &&
      spawnSync('unshare', ['--mount', '--pid', '--fork', 'true']).status === 0,
  },
  {
    name: 'etcd',
    description: missingProgram('etcd', 'put it on the PATH (Debian package etcd-server)'),
    isMet: isOnPath('etcd'),
  },
  {
    name: 'openssl',
    description: missingProgram('openssl', 'put it on the PATH'),
    isMet: isOnPath('openssl'),
  },
  {
    // Windows has it, but Wine does not.
    name: 'tar',
    description: missingProgram('tar', 'put it on the PATH'),
    isMet: isOnPath('tar'),
  },
  {
    name: 'faketime',
    description: missingProgram('faketime', 'install the Debian package faketime'),
    isMet: isOnPath('faketime'),
  },
];

// No `skip: false`: it would override the `skip` of a test's other tags.
export const testTags: TestTagDefinition[] = requirements.map(({ isMet, ...tag }) =>
  isMet ? tag : { ...tag, skip: true },
);

/** Returns why a test with these tags is skipped on this machine, or `undefined` if it runs. */
export function skipReasonOf(tags: readonly string[]): string | undefined {
  return requirements.find(({ name, isMet }) => !isMet && tags.includes(name))?.description;
}
