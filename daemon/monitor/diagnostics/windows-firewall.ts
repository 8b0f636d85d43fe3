// Reads what Windows Firewall does with incoming connections to a program. Its COM interface answers in numbers and to
// every user, while netsh prints in the system's language.

import { powerShell, powerShellString, type Host } from '../../../proto/service/host.ts';

export interface Port {
  readonly protocol: 'TCP' | 'UDP';
  readonly port: number;
}

/** From best to worst. */
const verdicts = ['unfiltered', 'allowed', 'no-rule', 'blocked'] as const;
export type FirewallVerdict = (typeof verdicts)[number];

const protocolNumbers = { TCP: 6, UDP: 17, any: 256 } as const;

/** Returns the worst verdict on a port among the connected networks, or `undefined` if the firewall cannot be read. */
export async function readFirewall(
  program: string,
  host: Host,
): Promise<((port: Port) => FirewallVerdict) | undefined> {
  const { code, stdout } = await powerShell(host, script(program));
  const profiles = [...stdout.matchAll(/^profile (\d) ([01]) ([01]) ([01])/gm)].map(
    ([, bit, enabled, blocksAll, allowsByDefault]) => ({
      bit: Number(bit),
      isEnabled: enabled === '1',
      blocksAll: blocksAll === '1',
      allowsByDefault: allowsByDefault === '1',
    }),
  );
  if (code !== 0 || profiles.length === 0) return undefined;
  const rules = [...stdout.matchAll(/^rule ([01]) (\d+) (\d+) ?(\S*)/gm)].map(
    ([, allows, bits, protocol, ports = '']) => ({
      allows: allows === '1',
      bits: Number(bits),
      protocol: Number(protocol),
      ports,
    }),
  );

  return ({ protocol, port }) => {
    const covering = rules.filter(
      (rule) =>
        rule.protocol === protocolNumbers.any ||
        (rule.protocol === protocolNumbers[protocol] && includesPort(rule.ports, port)),
    );
    const found = profiles.map(
      ({ bit, isEnabled, blocksAll, allowsByDefault }): FirewallVerdict => {
        if (!isEnabled) return 'unfiltered';
        const matching = covering.filter(({ bits }) => (bits & bit) !== 0);
        if (blocksAll || matching.some(({ allows }) => !allows)) return 'blocked';
        if (matching.length > 0) return 'allowed';
        return allowsByDefault ? 'unfiltered' : 'no-rule';
      },
    );
    return verdicts.findLast((verdict) => found.includes(verdict)) ?? 'unfiltered';
  };
}

/** `list` is `*`, or ports and ranges such as `80,30190-30191`. */
function includesPort(list: string, port: number): boolean {
  return list.split(',').some((range) => {
    const [low = NaN, high = low] = range.split('-').map(Number);
    return range === '*' || (low <= port && port <= high);
  });
}

/** Rules of services and of Store apps name no program either, but do not apply to ours. */
function script(program: string): string {
  return `
    $ErrorActionPreference = 'Stop'
    $policy = New-Object -ComObject HNetCfg.FwPolicy2
    foreach ($bit in 1, 2, 4) {
      if (-not ($policy.CurrentProfileTypes -band $bit)) { continue }
      $enabled = [int]$policy.FirewallEnabled($bit)
      $blocksAll = [int]$policy.BlockAllInboundTraffic($bit)
      "profile $bit $enabled $blocksAll $($policy.DefaultInboundAction($bit))"
    }
    foreach ($rule in $policy.Rules) {
      if (-not $rule.Enabled -or $rule.Direction -ne 1) { continue }
      if ($rule.ServiceName -or $rule.LocalAppPackageId -or $rule.LocalUserOwner) { continue }
      $name = $rule.ApplicationName
      if ($name -and [Environment]::ExpandEnvironmentVariables($name) -ne ${powerShellString(program)}) { continue }
      "rule $($rule.Action) $($rule.Profiles) $($rule.Protocol) $($rule.LocalPorts)"
    }`;
}
