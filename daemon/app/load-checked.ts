// The one check of a configuration. `config check`, `doctor`, the wizard and the start of a daemon all use it, so a
// daemon starts with whatever any of them accepted.

import { createPrivateKey, X509Certificate } from 'node:crypto';
import { existsSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { errorMessage } from '../../proto/error-message.ts';
import { asSyncerError, SyncerError } from '../../proto/errors.ts';
import type { ConfigInput } from '../config/input.ts';
import { missingEtcd } from '../ha/etcd-member/binary.ts';
import { problemOfRejection } from '../config/driver-rejection.ts';
import { readConfigText } from '../../proto/system/read-config-text.ts';
import { damageOf } from '../config/file-outline.ts';
import { readRulesRecord } from '../config/migration.ts';
import { configFileOf, areSettingsNamed, loadConfig, type LoadedConfig } from '../config/load.ts';
import type { ConfigProblem, Message } from '../config/problems.ts';
import type { Config } from '../config/schema.ts';
import { validateSettings } from '../registry/catalog/kinds.ts';
import { isOwnAddress } from '../support/host-addresses.ts';
import { readPem } from '../support/pem-file.ts';
import { findPage } from '../api/web/page-files.ts';
import { configErrorOf, errorOf } from '../config/live/errors.ts';
import { withoutRetiredFlags } from '../move/retired-flags.ts';
import { certificateNotices } from './certificates.ts';
import { registryAccess } from '../config/registry-access.ts';
import { withEffectiveAddresses } from '../mesh/loopback-only.ts';
import { withMembership } from './member-settings.ts';

/** Loads a configuration, and checks the files that it names. Never throws. */
export function loadChecked(given: ConfigInput): LoadedConfig {
  const loaded = loadConfig(given);
  const dataDir = String(loaded.entries.find(({ key }) => key === 'dataDir')?.value);
  const { input, names } = withoutRetiredFlags(given, dataDir);
  if (names.length === 0) return checked(given, loaded);
  const rest = checked(input, loadConfig(input));
  const notice = {
    key: 'notices.config.retired-flags',
    parameters: { names: names.join(', ') },
  } as const;
  return { ...rest, notices: [...rest.notices, notice] };
}

/** Returns the configuration, or throws its first problem. */
export function configOf({ config, problems: [problem] }: LoadedConfig): Config {
  if (config !== undefined) return config;
  throw problem ? errorOf(configErrorOf(problem)) : new SyncerError('config.invalid', { count: 0 });
}

function checked(input: ConfigInput, loaded: LoadedConfig): LoadedConfig {
  const damage = damageProblem(input, loaded);
  if (damage !== undefined) return { ...loaded, config: undefined, problems: [damage] };
  if (loaded.config === undefined) return loaded;
  const problems = materialProblems(loaded.config, loaded.entries);
  if (problems.length > 0) return { ...loaded, config: undefined, problems };
  const notices = [
    ...loaded.notices,
    ...foreignAddressNotices(loaded.config),
    ...certificateNotices(loaded.config, Date.now()),
  ];
  const entries = withEffectiveAddresses(loaded.config, loaded.entries);
  return withMembership({ ...loaded, config: loaded.config, notices, entries });
}

/** Refuses a file that has lost content since the daemon of this data directory last read it. */
function damageProblem(input: ConfigInput, { entries }: LoadedConfig): ConfigProblem | undefined {
  const file = configFileOf(input);
  const dataDir = entries.find(({ key }) => key === 'dataDir')?.value;
  if (file === undefined || typeof dataDir !== 'string') return undefined;
  const before = readRulesRecord(dataDir)?.settings;
  if (before === undefined || resolve(before.file) !== resolve(file)) return undefined;
  // Deleting the settings in a data directory is the way to start again. Their rules wait for a person.
  if (!areSettingsNamed(input) && !existsSync(file)) return undefined;
  try {
    const damage = damageOf(input.readFile(file), before);
    return damage && { code: 'config.damaged', parameters: { file, damage } };
  } catch {
    // Loading it has reported why it cannot be read.
    return undefined;
  }
}

/** Addresses to listen on that this machine lacks: it may be another's configuration, or a network that comes later. */
function foreignAddressNotices({ gossip, rpc, metrics, ui }: Config): readonly Message[] {
  const binds = {
    'gossip.bind': gossip.bind,
    'rpc.bind': rpc.bind,
    'metrics.bind': metrics.bind,
    'ui.bind': ui.bind,
  };
  return Object.entries(binds).flatMap(([key, bind]) =>
    bind === undefined || isOwnAddress(bind.host)
      ? []
      : [{ key: 'notices.config.elsewhere', parameters: { key, address: bind.host } } as const],
  );
}

function materialProblems(
  { mode, tls, registry, cluster, clusterName, dataDir, ui }: Config,
  entries: LoadedConfig['entries'],
): readonly ConfigProblem[] {
  const problems = [
    ...directoryProblems(dataDir),
    ...tlsProblems('tls', tls),
    ...tlsProblems('ui.tls', ui.tls),
    ...tlsProblems('registry.tls', registry.tls),
    ...tlsProblems('cluster.etcdTls', cluster.etcdTls),
    ...tlsProblems('ui.signIn', { ...(ui.signIn.ca === undefined ? {} : { ca: ui.signIn.ca }) }),
    ...secretProblems(ui.signIn.secretFile),
    ...(ui.bind === undefined ? [] : pageProblems()),
    ...(mode === 'cluster' && cluster.etcd.length === 0 ? etcdProblems(cluster.etcdBinary) : []),
  ];
  if (problems.length > 0) return problems;
  const settings = { ...registry.options, ...registryAccess(registry, clusterName) };
  const refusal = validateSettings(registry.kind, settings);
  return refusal === undefined ? [] : [problemOfRejection(refusal, registry, entries)];
}

/** Refuses what can never be a data directory. The daemon itself finds out whether it is writable. */
function directoryProblems(directory: string): readonly ConfigProblem[] {
  try {
    const found = statSync(directory, { throwIfNoEntry: false });
    if (found === undefined || found.isDirectory()) return [];
  } catch {
    // This user may not read it, but the daemon's user may.
    return [];
  }
  return [{ code: 'data-dir.unusable', parameters: { directory, reason: 'a-file' } }];
}

/** A checkout has no page to serve until somebody builds it. */
function pageProblems(): readonly ConfigProblem[] {
  try {
    findPage();
    return [];
  } catch (thrown) {
    const { code, parameters } = asSyncerError(thrown);
    return [{ code, parameters }];
  }
}

/** A replica that has no etcd of its own cannot start. */
function etcdProblems(binary: string): readonly ConfigProblem[] {
  const missing = missingEtcd(binary);
  return missing === undefined ? [] : [{ code: missing.code, parameters: missing.parameters }];
}

interface TlsPaths {
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
}

/** Recognises the content of a PEM file. The first match counts. */
const contents: readonly (readonly [string, RegExp])[] = [
  ['ssh', /BEGIN OPENSSH/],
  ['key', /BEGIN [A-Z ]*PRIVATE KEY/],
  ['request', /BEGIN [A-Z ]*REQUEST/],
  ['public', /BEGIN [A-Z ]*PUBLIC KEY/],
  ['pkcs7', /BEGIN PKCS7/],
  ['certificate', /BEGIN [A-Z ]*CERTIFICATE/],
  ['empty', /^\s*$/],
  ['damaged', /(?:BEGIN|END) [A-Z ]+/],
];

function secretProblems(file: string | undefined): readonly ConfigProblem[] {
  if (file === undefined) return [];
  try {
    if (readConfigText(file).trim() !== '') return [];
    const parameters = { file, reason: 'empty' };
    return [{ code: 'request.file-unreadable', parameters }];
  } catch (thrown) {
    if (thrown instanceof SyncerError) {
      return [{ code: thrown.code, parameters: thrown.parameters }];
    }
    const reason = errorMessage(thrown);
    return [{ code: 'request.file-unreadable', parameters: { file, reason } }];
  }
}

/** Reports files that cannot be read, have the wrong content, or do not belong together. */
function tlsProblems(group: string, { ca, cert, key }: TlsPaths): readonly ConfigProblem[] {
  const problems: ConfigProblem[] = [];
  const open = <Read>(
    name: string,
    file: string | undefined,
    wanted: 'certificate' | 'key',
    parse: (pem: string) => Read,
  ): Read | undefined => {
    if (file === undefined) return undefined;
    const parameters = { key: `${group}.${name}`, file };
    let pem: string;
    try {
      pem = readPem(file);
    } catch (thrown) {
      if (thrown instanceof SyncerError) {
        problems.push({ code: thrown.code, parameters: thrown.parameters });
        return undefined;
      }
      const reason = errorMessage(thrown);
      problems.push({ code: 'tls.file-unreadable', parameters: { ...parameters, reason } });
      return undefined;
    }
    try {
      return parse(pem);
    } catch {
      const [content = 'other'] = contents.find(([, sign]) => sign.test(pem)) ?? [];
      const found = content === wanted ? 'damaged' : content;
      // Nobody is there to type a password when the daemon starts.
      const isLocked = wanted === 'key' && pem.includes('ENCRYPTED');
      const reason = isLocked ? 'locked-key' : 'other-content';
      const about = { ...parameters, reason, found, wanted };
      problems.push({ code: 'tls.bad-material', parameters: about });
      return undefined;
    }
  };
  const certificate = (pem: string): X509Certificate => new X509Certificate(pem);
  open('ca', ca, 'certificate', certificate);
  const own = open('cert', cert, 'certificate', certificate);
  const secret = open('key', key, 'key', (pem) => createPrivateKey(pem));
  if (own !== undefined && secret !== undefined && !own.checkPrivateKey(secret)) {
    const names = { key: `${group}.key`, file: key ?? '', cert: cert ?? '' };
    const parameters = { ...names, reason: 'other-pair' };
    problems.push({ code: 'tls.bad-material', parameters });
  }
  return problems;
}
