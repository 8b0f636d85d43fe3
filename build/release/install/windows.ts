// Runs the Windows installer silently, for the whole machine. Needs an elevated prompt.

import { existsSync } from 'node:fs';
import path from 'node:path';
import { runProgram } from '../../package/programs.ts';
import { thisMachine } from '../../package/target.ts';
import { packagedSyncer } from '../../package/verify/command-line.ts';
import { findingOf, type Finding } from '../../package/verify/findings.ts';
import { until } from '../../package/verify/waiting.ts';
import { checkServiceAnswers, desktopFindings } from './checks.ts';

const product = 'ServiceCenter Syncer';

export async function installExe(file: string, version: string): Promise<readonly Finding[]> {
  const folder = path.join(process.env.ProgramFiles ?? '', product);
  const resources = path.join(folder, 'resources');
  const findings: Finding[] = [];
  await runProgram(file, ['/S', '/allusers', '--with-system']);
  try {
    for (const [name, isThere] of Object.entries(registrations(folder))) {
      const finding = await findingOf(name, async () => {
        if (!(await isThere())) throw new Error('the installer did not add it');
      });
      findings.push(finding);
    }
    const syncer = packagedSyncer(resources, thisMachine());
    findings.push(
      await findingOf('service', () => checkServiceAnswers(syncer)),
      ...(await desktopFindings(folder, version)),
    );
  } finally {
    await runProgram(path.join(folder, `Uninstall ${product}.exe`), ['/S', '/allusers']);
  }
  // The uninstaller starts a copy of itself and returns at once.
  const uninstall = await findingOf('uninstall', async () => {
    await until(`it leaves ${resources}`, () => !existsSync(resources));
    for (const [name, isThere] of Object.entries(registrations(folder))) {
      await until(`it leaves the ${name}`, async () => !(await isThere()));
    }
  });
  return [...findings, uninstall];
}

/** What the installer registers with the system, each with a test of whether it points into `folder`. */
function registrations(folder: string): Readonly<Record<string, () => Promise<boolean>>> {
  const names = (program: string, ...args: readonly string[]) => {
    return async (): Promise<boolean> =>
      (await runProgram(program, args)).toLowerCase().includes(folder.toLowerCase());
  };
  const environment = 'HKLM\\SYSTEM\\CurrentControlSet\\Control\\Session Manager\\Environment';
  return {
    'PATH entry': names('reg', 'query', environment, '/v', 'Path'),
    'firewall rule': names(
      'netsh',
      'advfirewall',
      'firewall',
      'show',
      'rule',
      'name=all',
      'verbose',
    ),
    'scheduled task': names('schtasks', '/Query', '/V', '/FO', 'LIST'),
  };
}
