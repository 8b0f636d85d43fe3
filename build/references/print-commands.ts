// Prints the facts of all commands for json.ts. It is a process of its own, because finding the code of a command needs
// the untransformed source, which a test does not run.

import { describeCommands } from '../interface/describe.ts';
import { openSource } from '../interface/source.ts';

process.stdout.write((await describeCommands(openSource())).join('\n'));
