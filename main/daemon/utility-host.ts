// Runs the daemon's program in a utility process of Electron: receives the key to the sealed secrets, then loads the
// script that follows on the command line.

import { pathToFileURL } from 'node:url';
import { leaveSealingKey } from '../../proto/system/sealing-key.ts';
import { connectToDesktop, type MessageToDaemon } from './messages.ts';
import { endOfOutput } from './output-lines.ts';

process.parentPort.once('message', ({ data }: { readonly data: unknown }) => {
  leaveSealingKey(String(data));
  const receive = connectToDesktop((question) => process.parentPort.postMessage(question));
  process.parentPort.on('message', (event) => receive(event.data as MessageToDaemon));
  process.argv.splice(1, 1);
  void import(pathToFileURL(process.argv[1] ?? '').href).then(() => {
    // A utility process does not end by itself when it has nothing more to do.
    if (['daemon', 'demo'].includes(process.argv[2] ?? '')) process.exit();
    // A command is ended by the shell, once that has read all of its output.
    for (const stream of [process.stdout, process.stderr]) stream.write(endOfOutput);
  });
});
