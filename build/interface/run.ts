// `npm run interface`: compares the interface of the source with that of the last release, or records it.

import { Argument, program } from 'commander';
import manifest from '../../package.json' with { type: 'json' };
import { changes } from '../../proto/compatibility.ts';
import { explain, findBreaks } from './compare.ts';
import { describeInterface } from './describe.ts';
import { readRelease, writeRelease } from './released.ts';

const [action] = program
  .name('npm run interface --')
  .description(
    'Fails if the source breaks the interface of the last release. Otherwise, lists what is new.',
  )
  .addArgument(
    new Argument('[action]', 'record: save the interface as that of this version').choices([
      'record',
    ]),
  )
  .addHelpText('after', '\nExample:\n  npm run interface -- record')
  .parse().args;

const release = readRelease();
const facts = await describeInterface();
const breaks = findBreaks(release, facts, Object.values(changes));
if (breaks.length > 0) {
  console.error(explain(breaks, release, facts));
  process.exitCode = 1;
} else if (action === 'record') {
  writeRelease({ version: manifest.version, facts });
  console.log(
    `Recorded ${facts.length} facts of ${manifest.version} in build/interface/released.txt.`,
  );
} else {
  const released = new Set(release.facts);
  for (const fact of facts) if (!released.has(fact)) console.log(`new: ${fact}`);
  console.log(`The interface of ${release.version} is kept.`);
}
