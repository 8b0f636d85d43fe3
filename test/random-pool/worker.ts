// The process that `sandbox.ts` starts for one history. It reads `history.json` in the given folder, and writes the
// result and the logs there. A second argument has the `Limits` as JSON.

import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { trialLimits } from '../../daemon/upgrade/trial.ts';
import { realTime, startSharedClock } from '../support/clock/shared-clock.ts';
import { Execution } from './execute.ts';
import type { Failure, History, Limits, Result } from './history.ts';
import { createModel } from './model/model.ts';
import type { Recorder } from './pool/console.ts';
import { Pool } from './pool/pool.ts';
import { Inconclusive } from './pool/set-up.ts';

/** Longer than any command or check may take. The longest is an upgrade that waits for a peer until it is undone. */
const hangMs = trialLimits.confirmedMs + 60_000;

const [folder = '', limits = '{}'] = process.argv.slice(2);
const { awaitedKind, stepsForMs } = JSON.parse(limits) as Limits;
const history = JSON.parse(readFileSync(path.join(folder, 'history.json'), 'utf8')) as History;
const transcript: string[] = [];
const failures: Failure[] = [];

const watchdog = setTimeout(() => {
  recorder.fail({ kind: 'crash:hang', sites: [], detail: `nothing since ${transcript.at(-1)}` });
  end();
}, hangMs);

const recorder: Recorder = {
  say(line) {
    watchdog.refresh();
    const index = transcript.push(`${new Date().toISOString().slice(11, 21)} ${line}`) - 1;
    appendFileSync(path.join(folder, 'transcript.txt'), `${transcript[index]}\n`);
    return (comment) => void (transcript[index]! += `  # ${comment}`);
  },
  fail(finding) {
    if (failures.some(({ kind }) => kind === finding.kind)) return;
    failures.push({ ...finding, stepCount: execution.steps, pairCount: execution.pairs.length });
    recorder.say(`FAILED ${finding.kind}: ${finding.detail}`);
    if (finding.kind === awaitedKind) end();
  },
};
const clock = history.hasFastClock === true ? await startSharedClock() : realTime;
const pool = new Pool(createModel(history), recorder, clock);
const execution = new Execution(pool);

function end(rest: Pick<Result, 'inconclusive'> = {}): never {
  const write = (name: string, lines: readonly string[]): void =>
    writeFileSync(path.join(folder, name), `${lines.join('\n')}\n`);
  for (const { name, log } of pool.machines.values()) {
    write(
      `${name}.log`,
      log.map((line) => JSON.stringify(line)),
    );
  }
  for (const { name, lab } of pool.registries.values())
    write(
      `registry-${name}.log`,
      lab.history().entries.map((entry) => JSON.stringify(entry)),
    );
  write('transcript.txt', transcript);
  const result: Result = {
    failures,
    pairs: execution.pairs,
    transcript,
    durationMs: performance.now(),
    times: execution.stopwatch.read(),
    ...rest,
  };
  write('result.json', [JSON.stringify(result)]);
  process.exit(0);
}

// This also gets the errors of steps that nobody waits for at the moment.
process.on('uncaughtException', (error) =>
  end({ inconclusive: error instanceof Inconclusive ? error.message : String(error.stack) }),
);
// The process that started this one has ended.
process.stdin.on('end', () => process.exit(1)).resume();

await execution.run(history.steps, stepsForMs);
end();
