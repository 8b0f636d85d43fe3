import path from 'node:path';
import { RuleTester } from 'eslint';
import { parser } from 'typescript-eslint';
import { describe, it } from 'vitest';
import plugin from './plugin.ts';

RuleTester.describe = describe;
RuleTester.it = it;

const filename = path.join(import.meta.dirname, '../../daemon/sync/plan/plan.ts');

const examples: Record<keyof typeof plugin.rules, { valid: string[]; invalid: string[] }> = {
  'declared-data-files': {
    valid: [`join(dataPath(dataDir, 'etcd'), 'tls')`, `resolve(dataDir)`],
    invalid: [`join(dataDir, 'new.json')`, `path.resolve(config.dataDir, name)`],
  },
  'import-zones': {
    valid: [`import '../../support/clock.ts'`, `import 'node:fs'`],
    invalid: [
      `import type { A } from '../../app/syncer.ts'`,
      `export { a } from '../../../main/index.ts'`,
      `export * from '../apply/writer.ts'`,
      `await import('../../../test/support/poll.ts')`,
    ],
  },
  'no-file-url-pathname': {
    valid: [`new URL(request.url, base).pathname`],
    invalid: [
      `new URL('a', import.meta.url).pathname`,
      `new URL(import.meta.resolve('a')).pathname`,
      `const { pathname } = pathToFileURL(a)`,
    ],
  },
  'no-literal-spread': { valid: [`a = { ...(b ? { c } : {}) }`], invalid: [`a = { ...{ b } }`] },
  'no-module-hooks': { valid: [`function a() { afterEach(b) }`], invalid: [`afterEach(b)`] },
  'unix-in-tests': {
    valid: [
      `it('a', () => spawn(process.execPath))`,
      `it('a', { tags: 'posix' }, () => spawn('ps'))`,
      `describe('a', { tags: 'linux' }, () => it('b', () => read('/proc/1')))`,
    ],
    invalid: [
      `const skipped = missingCommand('pgrep', 'install it')`,
      `it('a', () => promisify(execFile)('sh'))`,
      `it('a', () => read('/proc/1'))`,
      `it.skipIf(process.platform === 'win32')('a', b)`,
      `it('a', () => write(file, '#!/bin/sh'))`,
      `it('a', { tags: 'openssl' }, () => execFileSync('openssl', ['req']))`,
      `describe('a', () => { it('b', { tags: 'posix' }, c); it('d', () => kill('SIGSTOP')) })`,
    ],
  },
  'zod-namespace-import': {
    valid: [`import * as z from 'zod'`, `import type { z } from 'zod'`],
    invalid: [`import { z } from 'zod'`],
  },
};

for (const [name, rule] of Object.entries(plugin.rules)) {
  const { valid, invalid } = examples[name as keyof typeof examples];
  new RuleTester({ languageOptions: { parser } }).run(name, rule, {
    valid: valid.map((code) => ({ code, filename })),
    invalid: invalid.map((code) => ({ code, filename, errors: 1 })),
  });
}
