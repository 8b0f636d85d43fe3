// Checks the limit of open files. Each peer, registry connection and gossip stream needs one.

import { isServiceDirectory } from '../../../../proto/service/paths.ts';
import { ok, skipped, warn, type Check } from '../check.ts';

const wanted = 1_024;

/** The part of Node's report that is read here. */
interface Report {
  readonly userLimits?: { readonly open_files?: { readonly soft?: number | string } };
}

export const openFiles: Check = {
  id: 'open-files',
  async run({ running, dataDirectory }) {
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
    return limit < wanted
      ? warn('doctor.text.open-files', 'doctor.remedy.open-files', { limit, wanted })
      : ok('doctor.text.open-files', { limit, wanted });
  },
};
