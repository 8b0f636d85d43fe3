// Installs the packages for macOS, into a work folder instead of /Applications.

import path from 'node:path';
import { runProgram } from '../../package/programs.ts';
import { findingOf, type Finding } from '../../package/verify/findings.ts';
import { desktopFindings } from './checks.ts';

const application = 'ServiceCenter Syncer.app';

export async function installDmg(
  file: string,
  version: string,
  work: string,
): Promise<readonly Finding[]> {
  const volume = path.join(work, 'volume');
  await runProgram('hdiutil', ['attach', '-nobrowse', '-readonly', '-mountpoint', volume, file]);
  try {
    await runProgram('ditto', [path.join(volume, application), path.join(work, application)]);
  } finally {
    await runProgram('hdiutil', ['detach', '-force', volume]);
  }
  return [...(await signatureFindings(work)), ...(await desktopFindings(work, version))];
}

/** The zip is what the updater installs. */
export async function installZip(
  file: string,
  version: string,
  work: string,
): Promise<readonly Finding[]> {
  await runProgram('ditto', ['-x', '-k', file, work]);
  return [...(await signatureFindings(work)), ...(await desktopFindings(work, version))];
}

async function signatureFindings(folder: string): Promise<readonly Finding[]> {
  const bundle = path.join(folder, application);
  const requirement = await runProgram('codesign', ['--display', '--requirements', '-', bundle]);
  return [
    await findingOf('signature', () =>
      runProgram('codesign', ['--verify', '--deep', '--strict', bundle]),
    ),
    await findingOf(
      'Gatekeeper',
      () => runProgram('spctl', ['--assess', '--type', 'execute', bundle]),
      requirement.includes('anchor apple') ? undefined : 'it is only signed ad hoc',
    ),
  ];
}
