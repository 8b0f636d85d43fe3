// The line that sets up a new machine. It is run as root, and the invitation in it may come from a stolen site.

import type { Site } from '../actions/action.ts';
import { wrongArgument } from '../errors.ts';
import type { InviteResponse } from '../gen/syncer/control/v1/control.ts';
import type { InviteReplicasResponse } from '../gen/syncer/control/v1/replicas.ts';
import type { Program } from '../program/manifest.ts';
import { sendFiles } from '../program/send.ts';
import { codeWord, plainCode } from '../text/invite-code.ts';
import { shellWord } from '../text/typed-text.ts';

export interface SetupAnswers {
  readonly code: string;
  /** Absent for another syncer of a site, which needs only the code. Empty if a person adds it to the line. */
  readonly name?: string;
  readonly registry?: string;
  readonly manager?: string;
  readonly upgradeKey?: string;
  /** Without a password, because the line ends up in histories. */
  readonly proxy?: string;
  /** Of the machine that it replaces, as `KEY=JSON`. */
  readonly settings?: readonly string[];
  /** The rules of that machine are not known, and the new one must not share what they have hidden. */
  readonly isPaused?: boolean;
}

/** Where a new machine gets the server file. Only the addresses come from the site that serves it. */
export interface Download extends Pick<Program, 'sha256' | 'size'> {
  readonly addresses: readonly string[];
  readonly path: string;
}

const hostAndPort = /^(?:\w[\w.-]*|\[[\d:.a-f]+\]):\d{1,5}$/i;

/**
 * Defines `r`, which runs a command as root and exits. sudo logs its arguments, and these have the invitation and maybe a
 * password, so they travel in a file of the private folder `$d`. A pipe would take the terminal from setup's questions.
 */
const runAsRoot = [
  'd=$(mktemp -d)',
  String.raw`trap "rm -r \"$d\"" EXIT`,
  'trap "exit 75" HUP INT TERM',
  String.raw`r() { printf "%s\n" "$@" >"$d/command"`,
  // sudo drops the variables.
  '$(command -v sudo >/dev/null && echo sudo) env NO_PROXY="${no_proxy:-$NO_PROXY}" ' +
    String.raw`sh -c "while IFS= read -r w; do set -- \"\$@\" \"\$w\"; done <\"\$0\"; exec \"\$@\"" "$d/command"`,
  'exit; }',
].join('; ');

/** For a machine that has the program. */
export function setupLine(answers: SetupAnswers): string {
  return `sh -ec '${runAsRoot}; r "$@"' sh syncer setup ${flagsOf(answers)}`;
}

/**
 * For a machine that has only `sh` and `curl`. The flags follow the script, so that people can add some. The certificate is
 * the pool's own, so the checksum authenticates the file. `ulimit` bounds it, which `--max-filesize` does only since curl 8.4.
 */
export function installLine(download: Download, { proxy = '', ...answers }: SetupAnswers): string {
  const { addresses, path, sha256, size } = download;
  const curl = `curl -fk# --http1.1 --connect-timeout 10 -y 60 -C - -w "%{http_code}" -o "$f" "https://$a/${path}"`;
  const script = [
    runAsRoot,
    'p=${https_proxy:-$HTTPS_PROXY}; set -- ${p:+--proxy "$p"} "$@"',
    // `n` counts the failed rounds, and `s` collects the HTTP statuses.
    'f=$d/syncer.run n=0 s=',
    'while [ $((n+=1)) -le 5 ]',
    `do for a in ${addresses.map((address) => `"${address}"`).join(' ')}`,
    `do until c=$(ulimit -f ${Math.ceil(size / 512)}; ${curl})`,
    // The site serves only a few machines at once, and answers 503 to the others.
    'do s=$s$c; [ "$c" = 503 ] || continue 2; n=0; echo The site is busy. Waiting for a turn. >&2; sleep 5; done',
    `echo "${sha256}  $f" | sha256sum -c >&2`,
    'r sh "$f" "$@"',
    // An earlier run has used the invitation, and with it the download has ended.
    'done; [ -s "$f" ] || ! command -v syncer >/dev/null || r syncer setup "$@"',
    'sleep 2; done',
    'case $s in *429*) echo The invitation allows no more downloads.;; ' +
      '""|*20*) echo The download failed. The reason is above.;; ' +
      '*) echo No download: the invitation has ended, or its site is not reachable.; esac >&2',
    'exit 69',
  ].join('; ');
  const prefix = proxy === '' ? '' : `https_proxy=${shellWord(proxy)} `;
  return `${prefix}sh -ec '${script}' sh ${flagsOf(answers)}`;
}

/** Returns the codes for the other syncers of a site as single invitations. */
export function invitationsOf({ codes, ids, ...terms }: InviteReplicasResponse): InviteResponse[] {
  return codes.map((code, at) => ({ ...terms, code, id: ids[at] }));
}

/** Lets the site that has made an invitation serve a server file while that is open. */
export async function offerInstaller(
  site: Pick<Site, 'daemon' | 'interrupt' | 'clock'>,
  { code, id: invitation = '', addresses: given }: InviteResponse,
  program: Program,
  onProgress: (percent: number) => void,
): Promise<Download> {
  const addresses = given.filter((address) => hostAndPort.test(address));
  if (addresses.length === 0) throw wrongArgument('--addr', given.join(), 'sync.example.com:30191');
  const { sha256, size } = program;
  const path = await pathOf(code);
  const offer = () => site.daemon.offerInstaller({ invitation, path, sha256, size });
  await sendFiles(site, program, offer, onProgress);
  return { addresses, path, sha256, size };
}

/** One-way, so that the path admits nobody. */
async function pathOf(code: string): Promise<string> {
  const text = new TextEncoder().encode(`installer ${plainCode(code)}`);
  const digest = new Uint8Array(await crypto.subtle.digest('SHA-256', text), 0, 16);
  return Array.from(digest, (byte) => byte.toString(16).padStart(2, '0')).join('');
}

function flagsOf({ code, name, ...answers }: SetupAnswers): string {
  const flags = {
    '--cluster-name': name,
    '--registry-addr': answers.registry,
    '--invitation': codeWord(code),
    '--managed-by': answers.manager,
    '--upgrade-key': answers.upgradeKey,
    '--proxy': answers.proxy,
  };
  return [...Object.entries(flags), ...(answers.settings ?? []).map((one) => ['--set', one])]
    .flatMap(([flag, value = '']) =>
      value === '' ? [] : `${flag}${value.startsWith('-') ? '=' : ' '}${shellWord(value)}`,
    )
    .concat(answers.isPaused === true ? '--paused' : [])
    .join(' ');
}
