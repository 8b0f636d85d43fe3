// Everything that a page may request. The `daemon` group is served by the Electron main process (over IPC) or the
// daemon's own web server (over HTTP), which pass it on to the control API (control/requests.ts). The `desktop` group only exists in
// Electron. The receiver checks every request against these schemas.

import * as z from 'zod';
import {
  routes,
  type ControlMethod,
  type requests,
  type ResponseOf,
  type StreamMethod,
} from '../control/requests.ts';
import type { ProbeResult } from '../probes/result.ts';
import { call, stream, type Call, type Client, type Handlers, type Stream } from './verbs.ts';
import {
  settingsPatch,
  type Settings,
  type SettingsState,
  type SystemSupport,
} from './settings.ts';
import { updateSteps, type UpdateState } from './update.ts';
import type { Route } from '../control/request-spec.ts';
import type { TakeoverPlan } from '../gen/syncer/control/v1/recovery.ts';
import type { ManifestSignature, SignedManifest } from '../gen/syncer/control/v1/upgrade.ts';
import type { Piece, Program } from '../program/manifest.ts';
import { orderSchema } from '../program/order.ts';

const name = z.string().max(1024);
const names = z.array(name).max(1_000);
const nothing = z.strictObject({});
/** Every request for the daemon may name a site that it manages, which then answers. */
const addressed = z.strictObject({
  at: z.strictObject({ site: name.min(1), node: name.optional() }).optional(),
});

/** The type of an empty body forbids every key, so it is left out. */
export type Addressed<Body = unknown> = (Body extends Record<string, never> ? object : Body) &
  z.infer<typeof addressed>;

type RoutesOf<Method extends ControlMethod> = (typeof requests)[Method] extends {
  routes: infer Routes;
}
  ? Routes
  : object;

type VerbOf<Method extends ControlMethod, R> =
  R extends Pick<Route<infer Body>, 'schema'>
    ? Method extends StreamMethod
      ? Stream<Addressed<Body>, ResponseOf<Method>>
      : Call<
          Addressed<Body>,
          R extends { toResponse(response: never): infer Response } ? Response : ResponseOf<Method>
        >
    : never;

type NamedVerbs = {
  [Method in ControlMethod]: {
    [Name in keyof RoutesOf<Method>]: [Name, VerbOf<Method, RoutesOf<Method>[Name]>];
  }[keyof RoutesOf<Method>];
}[ControlMethod];

type Forwarded = { readonly [Named in NamedVerbs as Named[0]]: Named[1] };

export const daemonContract = {
  ...(Object.fromEntries(
    routes.map(({ name, route, isStream }) => [
      name,
      {
        verb: isStream ? 'stream' : 'call',
        request: (route.schema as z.ZodObject).safeExtend(addressed.shape),
      },
    ]),
  ) as unknown as Forwarded),
  /** The files of the support bundle, which are collected with several requests. */
  bundle: stream<BundleFile>()(addressed),
} as const;

/** What the supervisor knows of the daemon's process (main/README.md). */
export interface DaemonProcess {
  readonly state:
    | 'stopped'
    | 'starting'
    | 'running'
    | 'degraded'
    | 'stopping'
    /** Gave up: `reason` says why, `lastLines` what it printed. */
    | 'failed'
    /** Runs, but was started by somebody else (a service): watched, not supervised. */
    | 'attached';
  readonly pid: number | undefined;
  readonly sinceMs: number;
  readonly restarts: number;
  readonly reason: string;
  readonly lastLines: readonly string[];
  /** Present if this machine's daemon is a system service. */
  readonly service?: ServiceFacts;
  /** Set while the sample sites are shown in place of this machine's daemon. */
  readonly isSample?: boolean;
}

export interface ServiceFacts {
  /** Of the systemd unit or the scheduled task. */
  readonly name: string;
  readonly configFile: string;
  /** The command or file that explains a failed start. */
  readonly log: string;
}

/** Only in the desktop shell. */
export const desktopContract = {
  watchProcess: stream<DaemonProcess>()(nothing),
  start: call<null>()(nothing),
  stop: call<null>()(nothing),
  restart: call<null>()(nothing),
  /** Lets this user use the system service, after an elevation prompt. */
  allowUser: call<{ readonly needsLogin: boolean }>()(nothing),
  /** Whether the window should open with the wizard. */
  needsSetup: call<boolean>()(nothing),
  /** Both replace the window: with that of the sample sites, and with the wizard. */
  startSamples: call<null>()(nothing),
  endSamples: call<null>()(nothing),
  /** Renames a configuration file of the daemon that cannot be read, and begins a new one. */
  setConfigAside: call<{ readonly path: string }>()(nothing),
  settings: call<SettingsState>()(nothing),
  changeSettings: call<SettingsState>()(z.strictObject({ changes: settingsPatch })),
  watchSettings: stream<Settings>()(nothing),
  systemSupport: call<SystemSupport>()(nothing),
  watchUpdate: stream<UpdateState>()(nothing),
  /** Begins the step; `watchUpdate` reports how it goes. */
  update: call<null>()(z.strictObject({ step: z.enum(updateSteps) })),
  /** As those of the daemon, which may not run yet. */
  probeRegistry: call<ProbeResult>()(z.strictObject({ address: name })),
  probeJoin: call<ProbeResult>()(z.strictObject({ address: name })),
  probeListen: call<ProbeResult>()(z.strictObject({ address: name })),
  probeInvitation: call<ProbeResult>()(z.strictObject({ address: name })),
  /** Lets the person choose a file or a folder, beginning at `current`. The path is empty if they cancel. */
  choosePath: call<{ readonly path: string }>()(
    z.strictObject({ kind: z.enum(['file', 'directory']), current: z.string().max(4096) }),
  ),
  /** Opens the server file of this version, or one that the person chooses. */
  openProgram: call<ProgramFacts>()(z.strictObject({ which: z.enum(['own', 'chosen']) })),
  /** `Program.read` of the server file with this checksum. */
  readProgram: call<Piece[]>()(
    z.strictObject({
      sha256: name,
      ranges: z
        .array(z.strictObject({ sha256: name, offset: z.uint32(), length: z.uint32() }))
        .max(1000),
    }),
  ),
  /** Without a passphrase, returns the signature beside the file. */
  signProgram: call<SignedManifest>()(
    z.strictObject({ sha256: name, passphrase: name.optional() }),
  ),
  signOrder: call<ManifestSignature>()(z.strictObject({ order: orderSchema, passphrase: name })),
  /** Each step returns the public key of this workstation, which is empty if it has none. */
  upgradeKey: call<{ readonly publicKey: string }>()(
    z.strictObject({
      step: z.enum(['show', 'create', 'restore', 'back-up']),
      passphrase: name.optional(),
    }),
  ),
  /** Asks where to save it. */
  saveRecoveryFile: call<null>()(z.strictObject({ passphrase: name })),
  /** A takeover: the file, its passphrase, and then the plan or the deed. */
  chooseRecoveryFile: call<{ readonly name: string }>()(nothing),
  unlockRecoveryFile: call<{ readonly site: string; readonly workstation: boolean }>()(
    z.strictObject({ passphrase: name }),
  ),
  takeOver: call<TakeoverPlan>()(
    z.strictObject({ address: name, readmit: names, expel: names, dryRun: z.boolean() }),
  ),
  /** The support bundle: what it would hold, then the file. */
  previewBundle: call<BundlePreview>()(addressed),
  saveBundle: call<{ readonly path: string }>()(addressed),
  exportSettings: call<{ readonly path: string }>()(nothing),
  importSettings: call<SettingsState>()(nothing),
  openLogs: call<null>()(nothing),
  /** Opens the manual at the page that fits the present route. */
  openHelp: call<null>()(nothing),
} as const;

export interface ProgramFacts extends Omit<Program, 'read'> {
  /** Of the file, without its folder. */
  readonly name: string;
  /** Whether a file with a signature is beside it. */
  readonly isSigned: boolean;
}

export interface BundleFile {
  readonly name: string;
  readonly bytes: number;
  readonly text: string;
}

export interface BundlePreview {
  readonly files: readonly BundleFile[];
}

export type DaemonClient = Client<typeof daemonContract>;
export type DesktopClient = Client<typeof desktopContract>;
export type DaemonHandlers = Handlers<typeof daemonContract>;
export type DesktopHandlers = Handlers<typeof desktopContract>;
