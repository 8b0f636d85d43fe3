// Runs `syncer import`. Either all files are valid and may be written, or none is written.

import { exitCodes, SyncerError } from '../../../proto/errors.ts';
import { isConfirmed } from '../confirm.ts';
import { printConfigProblems } from '../problem-list.ts';
import type { Session } from '../session.ts';
import { loadSource } from '../../import/read-setup.ts';
import { printReport } from './report.ts';
import type { ImportOptions } from '../../import/setup.ts';
import { isTaken, loadSiteFile, siteFiles, writeSiteFiles } from './site-files.ts';

interface RunOptions extends ImportOptions {
  readonly directory: string;
  readonly force: boolean;
  readonly dryRun: boolean;
}

export async function runImport(
  session: Session,
  source: string,
  options: RunOptions,
): Promise<number> {
  const killable = session.io.killable ?? (<Result>(work: () => Result): Result => work());
  const parse = await loadSource(source, options, session.io.interrupt);
  const setup = killable(parse);
  if (setup.transfers.length === 0) {
    printReport(session, setup, [], false);
    return exitCodes.failure;
  }
  const files = killable(() => siteFiles(setup, options.directory, session));
  const problems = killable(() => files.flatMap((file) => loadSiteFile(file).problems));
  if (problems.length > 0) {
    if (!session.json) printConfigProblems(session, problems);
    const keys = problems.map(({ code, parameters }) => parameters.key ?? code);
    throw new SyncerError('import.invalid', { keys: [...new Set(keys)].join(', ') });
  }
  if (!options.dryRun) {
    const taken = {
      files: files
        .filter(isTaken)
        .map(({ file }) => file)
        .join(', '),
    };
    const mayWrite =
      taken.files === '' ||
      options.force ||
      (await isConfirmed(session, session.t('cli.import.say.overwrite-ask', taken)));
    if (!mayWrite) throw new SyncerError('import.exists', taken);
    writeSiteFiles(files);
  }
  killable(() => printReport(session, setup, files, !options.dryRun));
  return exitCodes.ok;
}
