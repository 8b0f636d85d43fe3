// Checks that the data directory is private and writable.

import { mkdtemp, rmdir, stat } from 'node:fs/promises';
import path from 'node:path';
import { errorCode } from '../../../../proto/error-message.ts';
import { thisHost, type Host } from '../../../../proto/service/host.ts';
import { isServiceDirectory } from '../../../../proto/service/paths.ts';
import { otherAccounts, sids } from '../../../../proto/service/windows-acl.ts';
import { fail, ok, skipped, warn, type Check, type CheckFinding } from '../check.ts';

export function dataDirectory(host: Host = thisHost()): Check {
  return {
    id: 'data-directory',
    async run({ dataDirectory: directory }) {
      const found = await stat(directory).catch((error: unknown) => {
        if (errorCode(error) === 'ENOENT') return undefined;
        throw error;
      });
      if (found === undefined) return skipped('doctor.text.data-directory-absent', { directory });
      const remedy = 'doctor.remedy.data-directory';
      if (!found.isDirectory())
        return fail('doctor.text.data-directory-file', remedy, { directory });
      if (!(await isWritable(directory))) {
        return fail('doctor.text.data-directory-rights', remedy, { directory });
      }
      if (host.platform === 'win32') return checkAcl(directory, host);
      const mode = found.mode & 0o777;
      if ((mode & 0o077) === 0) return ok('doctor.text.data-directory', { directory });
      // A volume of Kubernetes. Only its owner could close it.
      if (found.uid === 0 && !host.isRoot) {
        return skipped('doctor.text.data-directory-of-root', { directory });
      }
      return warn('doctor.text.data-directory-open', 'doctor.remedy.data-directory-open', {
        directory,
        mode: mode.toString(8).padStart(4, '0'),
      });
    },
  };
}

/** Really writes, because `access` ignores ACLs on Windows. A full disk is the finding of another check. */
function isWritable(directory: string): Promise<boolean> {
  return mkdtemp(path.join(directory, '.doctor-'))
    .then(rmdir)
    .then(
      () => true,
      (error: unknown) => errorCode(error) === 'ENOSPC',
    );
}

async function checkAcl(directory: string, host: Host): Promise<CheckFinding> {
  const found = await otherAccounts(directory, host);
  if (found === undefined) return skipped('doctor.text.data-directory-unchecked', { directory });
  const isService = isServiceDirectory(directory, host.platform, host.environment);
  const others = found.filter((sid) => !(isService && sid === sids.localService));
  if (others.length === 0) return ok('doctor.text.data-directory', { directory });
  const values = { directory, accounts: others.map((sid) => groupNames[sid] ?? sid).join(', ') };
  return warn('doctor.text.data-directory-acl', 'doctor.remedy.data-directory-acl', values);
}

const groupNames: Readonly<Record<string, string>> = {
  [sids.everyone]: 'Everyone',
  [sids.authenticatedUsers]: 'Authenticated Users',
  [sids.users]: 'Users',
};
