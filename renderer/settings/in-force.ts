// What protects this site now, whatever the fields say: a pool made by invitation has mutual TLS without any setting.

import type { ConfigState, State } from '../../proto/gen/syncer/control/v1/control.ts';
import { textArgument } from '../../proto/status/health.ts';
import type { MessageKey } from '../../proto/text/translate.ts';
import type { Tone } from '../components/tone.ts';
import { hiddenJson } from './keys.ts';

export interface Protection {
  readonly subject: 'sites' | 'gossip' | 'registry' | 'secrets';
  readonly tone: Tone;
  readonly text: MessageKey;
}

type Finding = readonly [Tone, MessageKey];
const unknown: Finding = ['unknown', 'ui.settings.in-force.unknown'];
const changed: Finding = ['unknown', 'ui.settings.in-force.changed'];

const bySecurityMode: Readonly<Record<string, Finding>> = {
  closed: ['good', 'ui.settings.in-force.closed'],
  own: ['good', 'ui.settings.in-force.own'],
  local: ['good', 'ui.settings.in-force.local'],
  waiting: ['good', 'ui.settings.in-force.waiting'],
  closing: ['warn', 'ui.settings.in-force.closing'],
  open: ['warn', 'ui.settings.in-force.open'],
};

/** `state` is `undefined` while the daemon does not answer. */
export function protections(state: State | undefined, config: ConfigState): readonly Protection[] {
  const securityMode = state?.pool?.standing ?? '';
  const restart = state?.summary?.conditions.find(({ code }) => code === 'config-restart');
  const waiting = textArgument(restart?.text, 'keys')?.split(', ') ?? [];
  /** The file says nothing about what is in force while a change of the key waits for a restart. */
  const isValue = (key: string, valueJson: string): boolean | undefined =>
    waiting.includes(key)
      ? undefined
      : config.entries.some((entry) => entry.key === key && entry.valueJson === valueJson);
  const findings: readonly (readonly [Protection['subject'], Finding | undefined])[] = [
    ['sites', bySecurityMode[securityMode] ?? unknown],
    ['gossip', ofGossip(securityMode, isValue('gossip.keys', hiddenJson))],
    ['registry', ofRegistry(state?.registry?.address, isValue('registry.tls.verify', 'true'))],
    ['secrets', config.file === '' ? undefined : ofSecrets(config.secretsSealed)],
  ];
  return findings.flatMap(([subject, finding]) =>
    finding === undefined ? [] : [{ subject, tone: finding[0], text: finding[1] }],
  );
}

function ofGossip(securityMode: string, hasKeys: boolean | undefined): Finding | undefined {
  if (securityMode === 'closed') return ['good', 'ui.settings.in-force.gossip-pool'];
  // In the other security modes, the line about the sites says everything.
  if (securityMode !== 'open' && securityMode !== 'own') return undefined;
  if (hasKeys === undefined) return changed;
  return hasKeys
    ? ['good', 'ui.settings.in-force.gossip-keys']
    : ['warn', 'ui.settings.in-force.gossip-plain'];
}

/** Returns nothing for an address that does not tell, such as that of a ZooKeeper. */
function ofRegistry(
  address: string | undefined,
  verifies: boolean | undefined,
): Finding | undefined {
  if (address === undefined) return unknown;
  if (address.startsWith('http://')) return ['off', 'ui.settings.in-force.registry-plain'];
  if (!address.startsWith('https://')) return undefined;
  if (verifies === undefined) return changed;
  return verifies
    ? ['good', 'ui.settings.in-force.registry-tls']
    : ['warn', 'ui.settings.in-force.registry-unverified'];
}

function ofSecrets(isSealed: boolean): Finding {
  return isSealed ? ['good', 'ui.settings.secrets-sealed'] : ['off', 'ui.settings.secrets-plain'];
}
