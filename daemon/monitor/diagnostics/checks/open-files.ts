// Checks the limit of open files. Each peer, registry connection and gossip stream needs one.

import { isServiceDirectory } from '../../../../proto/service/paths.ts';
import { ok, skipped, warn, type Check } from '../check.ts';

const forSync = 1_024;

/** The part of Node's report that is read here. */
interface Report {
  readonly userLimits?: { readonly open_files?: { readonly soft?: number | string } };
}

export const openFiles: Check = {
  id: 'open-files',
  async run({ running, dataDirectory, callFiles = 0 }) {
    if (process.platform === 'win32') return skipped('doctor.text.open-files-unknown');
    // The service gets its limit from systemd, and not from this shell.
    if (running === undefined && isServiceDirectory(dataDirectory)) {
      return skipped('doctor.text.needs-daemon');
    }
    // Otherwise Node looks up the name of each connection's host, and the whole daemon is blocked meanwhile.
    Object.assign(process.report, { excludeNetwork: true });
    const report = process.report.getReport() as Report;
    const soft = report.userLimits?.open_files?.soft;
    if (soft === undefined) return skipped('doctor.text.open-files-unknown');
    if (soft === 'unlimited') return ok('doctor.text.open-files-unlimited');
    const limit = Number(soft);
    // The gateway of calls is another process, which inherits the limit.
    const wanted = Math.max(forSync, callFiles);
    const text = wanted > forSync ? 'doctor.text.open-files-calls' : 'doctor.text.open-files';
    return limit < wanted
      ? warn(text, 'doctor.remedy.open-files', { limit, wanted })
      : ok(text, { limit, wanted });
  },
};
