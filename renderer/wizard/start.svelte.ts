// What Start does: writes the answers, starts the syncer with them, and joins with the invitation. Unlike a change
// in Settings it is not watched and offers no Undo, because there is nothing to go back to.

import { RemoteError } from '../../proto/ipc/verbs.ts';
import type { Host } from '../lib/host.ts';
import { processState } from '../lib/process-state.svelte.ts';
import { router } from '../lib/router.svelte.ts';
import type { TickId } from '../../proto/setup/checklist.ts';
import { draft } from './draft.svelte.ts';

const startWithinMs = 60_000;
const retryIntervalMs = 300;

class Start {
  phase = $state<'idle' | 'starting' | 'joining' | 'done'>('idle');
  /** Why the phase has not ended; undefined while it goes on. */
  error = $state.raw<unknown>();
  beganMs = $state(0);
  /** The start times of the daemons that were told to restart. What they report is not about these answers. */
  outdated = $state.raw<readonly number[]>([]);
  /** The code that has worked, which is not sent again. */
  usedCode = $state('');
  /** How long after Start each line of the list was first ticked off. */
  tookMs = $state<Partial<Record<TickId, number>>>({});

  get isBusy(): boolean {
    return this.error === undefined && ['starting', 'joining'].includes(this.phase);
  }

  /** True if the process has failed since Start, rather than at an earlier attempt. */
  get hasProcessFailed(): boolean {
    const { process } = processState;
    return process?.state === 'failed' && process.sinceMs >= this.beganMs;
  }

  /** Starts and shows the list, or shows the first step that lacks an answer. */
  begin(host: Host): void {
    const unanswered = draft.steps.find((step) => !draft.isAnswered(step));
    if (unanswered === undefined && !this.isBusy) void this.#run(host);
    router.go('wizard', { step: unanswered ?? 'start' });
  }

  async #run(host: Host): Promise<void> {
    this.phase = 'starting';
    this.error = undefined;
    this.beganMs = Date.now();
    this.outdated = [];
    this.tookMs = {};
    try {
      if (!(await this.#startWithAnswers(host))) {
        this.phase = 'idle';
        return;
      }
      const { code } = draft;
      if (code !== '' && code !== this.usedCode) await this.#join(host, code);
      this.phase = 'done';
    } catch (error) {
      this.error = error;
    }
  }

  /** Returns false if the daemon refuses the answers. */
  async #startWithAnswers({ daemon, desktop }: Host): Promise<boolean> {
    const { entries, version } = await daemon.config({});
    draft.fill(entries);
    const changes = [...draft.changes];
    const before = await daemon.version({}).catch(() => undefined);
    if (changes.length > 0) {
      draft.problems = (await daemon.applyConfig({ expectedVersion: version, changes })).problems;
      if (draft.problems.length > 0) return false;
    }
    // Now, because people may close the window once they see the ticked box. A service needs no login.
    const atLogin =
      (await desktop?.settings({}))?.proposesLogin === true &&
      processState.process?.service === undefined;
    await desktop?.changeSettings({
      changes: { wizardDone: true, ...(atLogin && { startAtLogin: true }) },
    });
    if (changes.length === 0 && before !== undefined) return true;
    if (before !== undefined) this.outdated = [before.startedMs];
    const isOurs = desktop !== undefined && processState.process?.state !== 'attached';
    await (isOurs ? desktop : daemon).restart({});
    return true;
  }

  /** A code works once, so the request is not repeated if its answer is lost. */
  async #join(host: Host, code: string): Promise<void> {
    const startedMs = await this.waitForDaemon(host);
    if (startedMs === undefined) return;
    this.phase = 'joining';
    await host.daemon.joinPool({ code });
    this.usedCode = code;
    this.outdated = [...this.outdated, startedMs];
  }

  /** Returns the start time of the daemon with the new answers; undefined if its process has failed. */
  async waitForDaemon({ daemon }: Host): Promise<number | undefined> {
    const untilMs = Date.now() + startWithinMs;
    while (!this.hasProcessFailed) {
      try {
        const { startedMs } = await daemon.version({});
        if (!this.outdated.includes(startedMs)) return startedMs;
      } catch (error) {
        const isAway = error instanceof RemoteError && /^(control\.|unreachable$)/.test(error.code);
        if (!isAway) throw error;
      }
      if (Date.now() > untilMs) {
        throw new RemoteError({ code: 'unreachable', parameters: {}, message: 'not restarted' });
      }
      await new Promise((resolve) => setTimeout(resolve, retryIntervalMs));
    }
    return undefined;
  }
}

export const start = new Start();
