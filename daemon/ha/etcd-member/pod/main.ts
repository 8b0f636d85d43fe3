// The first process of an etcd pod of the chart: `etcd-pod.js ETCD FLAGS…`. It runs etcd, and replaces the member if its
// data is damaged or lost. It does so once, so that the kubelet's back-off limits how often that happens.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { exitReasonOf } from '../exit-reason.ts';
import { hasData, setAside } from '../member-data.ts';
import { flagsOfEmptyMember, flagsOfReplacement, readPodMember } from './join.ts';

/** Enough for the stacks that follow the reason of a crash. */
const keptOutput = 1024 * 1024;

const [program = '', ...flags] = process.argv.slice(2);
const member = readPodMember(flags);
const stopping = new AbortController();
// The first process of a container ignores the signals for which it has no handler.
for (const name of ['SIGTERM', 'SIGINT']) process.on(name, () => stopping.abort());

/** Runs etcd until it ends. Of two equal flags, it takes the later one. */
async function runEtcd(moreFlags: readonly string[]) {
  stopping.signal.throwIfAborted();
  const etcd = spawn(program, [...flags, '--logger=zap', ...moreFlags], {
    stdio: ['ignore', 'inherit', 'pipe'],
  });
  stopping.signal.addEventListener('abort', () => etcd.kill());
  let output = '';
  etcd.stderr.setEncoding('utf8').on('data', (text: string) => {
    process.stderr.write(text);
    output += text;
    if (output.length > 2 * keptOutput) output = output.slice(-keptOutput);
  });
  await once(etcd, 'close');
  stopping.signal.throwIfAborted();
  return exitReasonOf(output);
}

async function runEmpty(moreFlags: readonly string[]): Promise<void> {
  setAside(member.folder);
  await runEtcd(moreFlags);
}

try {
  if (!hasData(member.folder)) await runEmpty(await flagsOfEmptyMember(member, stopping.signal));
  else if ((await runEtcd([])).type !== 'other') {
    const replacement = await flagsOfReplacement(member, stopping.signal);
    if (replacement !== undefined) await runEmpty(replacement);
  }
  process.exitCode = 1;
} catch (error) {
  if (!stopping.signal.aborted) throw error;
}
