// Everything that a page may request. The `daemon` group is served by the Electron main process (over IPC) or the
// daemon's own web server (over HTTP), which pass it on to the control API. The `desktop` group only exists in
// Electron. The receiver checks every request against these schemas.

import * as z from 'zod';
import type {
  ApplyConfigResponse,
  ConfigState,
  CountResponse,
  CreateTokenResponse,
  DiagnosticResult,
  DifferencesResponse,
  ExpelResponse,
  Explanation,
  ForceLeaveResponse,
  InstanceDetail,
  InviteResponse,
  JoinPoolResponse,
  KeysResponse,
  LeaveResponse,
  ListActivityResponse,
  ListHeldResponse,
  ListIncidentsResponse,
  ListInstancesResponse,
  ListServicesResponse,
  ListTokensResponse,
  LogLine,
  PauseResponse,
  Person,
  PlanResponse,
  QueryResponse,
  SecureResponse,
  State,
  SuggestResponse,
  Topology,
  ValidateConfigResponse,
  VersionResponse,
  WhyAnswer,
  WithdrawTokenResponse,
} from '../gen/syncer/control/v1/control.ts';
import { call, stream, type Client, type Handlers } from './verbs.ts';
import {
  settingsPatch,
  type Settings,
  type SettingsState,
  type SystemSupport,
} from './settings.ts';
import { updateSteps, type UpdateState } from './update.ts';

const name = z.string().max(1024);
const page = z.strictObject({
  offset: z.int().min(0),
  limit: z.int().min(1).max(10_000),
  sortBy: name,
  descending: z.boolean(),
});
const nothing = z.strictObject({});
const selection = z.union([
  z.strictObject({ ids: z.array(name).max(100_000) }),
  z.strictObject({ cluster: name }),
  z.strictObject({ all: z.literal(true) }),
]);
const configChange = z.strictObject({ key: name, valueJson: z.string().max(65_536).optional() });

/** Passed to the control API of the daemon as they are. */
export const daemonContract = {
  version: call<VersionResponse>()(nothing),
  watchState: stream<State>()(z.strictObject({ minIntervalMs: z.number().min(0) })),
  topology: call<Topology>()(nothing),
  services: call<ListServicesResponse>()(z.strictObject({ page, text: name, cluster: name })),
  instances: call<ListInstancesResponse>()(
    z.strictObject({ page, text: name, cluster: name, state: name }),
  ),
  instance: call<InstanceDetail>()(z.strictObject({ instanceId: name, serviceId: name })),
  explain: call<Explanation>()(z.strictObject({ subject: name })),
  why: call<WhyAnswer>()(z.strictObject({ subject: name })),
  suggest: call<SuggestResponse>()(z.strictObject({ text: name })),
  plan: call<PlanResponse>()(z.strictObject({ rules: z.string().max(1_048_576).optional() })),
  differences: call<DifferencesResponse>()(
    z.strictObject({
      cluster: name,
      except: z.array(name).max(100),
      limit: z.int().min(0).max(10_000),
    }),
  ),
  held: call<ListHeldResponse>()(z.strictObject({ cluster: name })),
  approve: call<CountResponse>()(z.strictObject({ selection })),
  keep: call<CountResponse>()(z.strictObject({ selection, untilMs: z.number().optional() })),
  pause: call<PauseResponse>()(z.strictObject({ cluster: name, untilMs: z.number().optional() })),
  stopWaiting: call<{ readonly ended: boolean }>()(nothing),
  resume: call<PauseResponse>()(z.strictObject({ cluster: name })),
  query: call<QueryResponse>()(z.strictObject({ service: name, instance: name })),
  leave: call<LeaveResponse>()(z.strictObject({ forMs: z.number().positive().optional() })),
  /** Lets another site into the pool. */
  invite: call<InviteResponse>()(nothing),
  /** Joins the pool that has invited this site. */
  joinPool: call<JoinPoolResponse>()(z.strictObject({ code: name })),
  expel: call<ExpelResponse>()(z.strictObject({ site: name, removeCopies: z.boolean() })),
  /** Begins to close an open pool; `finish` closes it at once. */
  secure: call<SecureResponse>()(z.strictObject({ finish: z.boolean() })),
  forceLeave: call<ForceLeaveResponse>()(z.strictObject({ node: name, prune: z.boolean() })),
  keys: call<KeysResponse>()(
    z.strictObject({ operation: z.enum(['list', 'install', 'use', 'remove']), key: name }),
  ),
  activity: call<ListActivityResponse>()(
    z.strictObject({
      cluster: name,
      service: name,
      instance: name,
      action: name,
      beforeMs: z.number().optional(),
      limit: z.int().min(1).max(1000),
    }),
  ),
  incidents: call<ListIncidentsResponse>()(
    z.strictObject({ cluster: name, limit: z.int().min(1).max(1000), troubles: z.boolean() }),
  ),
  logs: stream<LogLine>()(
    z.strictObject({ level: name, part: name, tail: z.int().min(0).max(10_000) }),
  ),
  diagnostics: stream<DiagnosticResult>()(z.strictObject({ checks: z.array(name).max(100) })),
  /** The files of the support bundle. */
  bundle: stream<BundleFile>()(nothing),
  config: call<ConfigState>()(nothing),
  validateConfig: call<ValidateConfigResponse>()(
    z.strictObject({ changes: z.array(configChange).max(1000) }),
  ),
  applyConfig: call<ApplyConfigResponse>()(
    z.strictObject({ expectedVersion: name, changes: z.array(configChange).max(1000) }),
  ),
  rollBackConfig: call<ApplyConfigResponse>()(z.strictObject({ expectedVersion: name })),
  /** Returns who uses this page, and their role. */
  whoAmI: call<Person>()(nothing),
  tokens: call<ListTokensResponse>()(nothing),
  createToken: call<CreateTokenResponse>()(
    z.strictObject({ name, role: name, forMs: z.number().positive().optional() }),
  ),
  withdrawToken: call<WithdrawTokenResponse>()(z.strictObject({ name })),
  /** With the configuration as it is written now. */
  restart: call<null>()(nothing),
  /** Tries a registry address as the wizard does; returns what answered. */
  probeRegistry: call<ProbeResult>()(z.strictObject({ address: name })),
  /** Tries a gossip address. */
  probeJoin: call<ProbeResult>()(z.strictObject({ address: name })),
  /** Tries to listen there for a moment. */
  probeListen: call<ProbeResult>()(z.strictObject({ address: name })),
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
  /** The support bundle: what it would hold, then the file. */
  previewBundle: call<BundlePreview>()(nothing),
  saveBundle: call<{ readonly path: string }>()(nothing),
  exportSettings: call<{ readonly path: string }>()(nothing),
  importSettings: call<SettingsState>()(nothing),
  openLogs: call<null>()(nothing),
} as const;

export interface ProbeResult {
  readonly ok: boolean;
  /** What was found (`servicecenter`, `gossip`, `rpc-port`, `http`, `free`, `in-use`, `nothing`, …). */
  readonly found: string;
  readonly detail: Readonly<Record<string, string | number>>;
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
