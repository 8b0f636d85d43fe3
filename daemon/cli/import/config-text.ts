// Writes the configuration of one site, with comments in the reader's language. Pure.

import type { MessageKey, Translate } from '../../../proto/text/translate.ts';
import type { Rule } from '../../model/rules.ts';
import { kinds } from '../../registry/catalog/kinds.ts';
import { describeOption } from '../../registry/plugin/definition.ts';
import type { Session } from '../session.ts';
import { wrap } from '../width.ts';
import { keyOfNote, type Setup, type Site } from '../../import/setup.ts';
import { exportRulesOf, buildImportRules, inactiveRulesOf } from '../../import/site-rules.ts';

/** Apart from the default ports, which a syncer that already runs on this machine may use. */
const firstPort = 30_290;
const portsPerSite = 10;

type Language = Pick<Session, 't' | 'locale'>;

export function configText(site: Site, setup: Setup, language: Language): string {
  const { t } = language;
  const { tool, sites, transfers, notes } = setup;
  const port = firstPort + portsPerSite * sites.indexOf(site);
  const say = (key: MessageKey): readonly string[] => comment(t(key, { tool }));
  const todos = notes
    .filter(({ kind, subject }) => kind === 'todo' && subject === site.name)
    .map((note) => `TODO: ${t(keyOfNote(note), note.parameters)}`);
  const imports = buildImportRules(site, transfers);
  const inactive = ruleLines(inactiveRulesOf(site, transfers), t).map((line) => `# ${line}`);
  const lines = [
    ...say('cli.import.comment.head'),
    ...[...new Set(todos)].flatMap((text) => comment(text)),
    '',
    `clusterName: ${flow(site.name)}`,
    '',
    'registry:',
    ...indented(registryLines(site, language)),
    '',
    ...say('cli.import.comment.ports'),
    `gossip:\n  bind: 0.0.0.0:${port}`,
    `rpc:\n  bind: 0.0.0.0:${port + 1}`,
    ...say('cli.import.comment.closed'),
    'pool:\n  closed: true',
    '',
    'rules:',
    ...indented([
      ...say('cli.import.comment.export'),
      'export:',
      ...indented([
        ...(inactive.length === 0 ? [] : [...say('cli.import.comment.inactive'), ...inactive]),
        ...ruleLines(exportRulesOf(site, transfers), t),
      ]),
      ...(imports.length === 0
        ? []
        : [...say('cli.import.comment.import'), 'import:', ...indented(ruleLines(imports, t))]),
    ]),
  ];
  return `${lines.join('\n')}\n`;
}

function registryLines(site: Site, { t, locale }: Language): readonly string[] {
  const { kind, addresses, credentials, options } = site;
  const lines = [`kind: ${kind}`];
  if (addresses.length > 0) lines.push(`addresses: ${flow(addresses)}`);
  const login = Object.entries(credentials).map(([key, value]) => `${key}: ${flow(value)}`);
  if (credentials.account !== undefined && credentials.password === undefined) {
    // An account without its password would make the file invalid.
    const template = ['credentials:', ...indented([...login, 'password: "..."'])];
    lines.push(...template.map((line) => `# ${line}`));
  } else if (login.length > 0) lines.push('credentials:', ...indented(login));
  if (site.unverified === true)
    lines.push(...comment(t('cli.import.comment.unverified')), 'tls:', '  verify: false');
  else if (site.serverName !== undefined)
    lines.push('tls:', `  serverName: ${flow(site.serverName)}`);
  const described = new Map(Object.entries(kinds[kind].options));
  const values = Object.entries(options).flatMap(([name, value]) => {
    const option = described.get(name);
    const about = option === undefined ? [] : comment(describeOption(option, locale));
    return [...about, `${name}: ${flow(value)}`];
  });
  return values.length === 0 ? lines : [...lines, 'options:', ...indented(values)];
}

function ruleLines(rules: readonly Rule[], t: Translate): readonly string[] {
  return rules.flatMap((rule) => {
    const key = explanationOf(rule);
    const fields = Object.entries(rule).map(
      ([name, value], index) => `${index === 0 ? '-' : ' '} ${name}: ${flow(value)}`,
    );
    return key === undefined ? fields : [...comment(t(key)), ...fields];
  });
}

/** Returns a comment for the rules whose purpose is not obvious. */
function explanationOf({ match, action, rename }: Rule): MessageKey | undefined {
  if (match.tag !== undefined) return 'cli.import.comment.keeps-name';
  if (action === 'include' || (rename === undefined && match.app !== undefined)) return undefined;
  return rename === undefined ? 'cli.import.comment.rest' : 'cli.import.comment.other-instances';
}

function comment(text: string): readonly string[] {
  return wrap(text.replaceAll(/[\p{C}\p{Z}]+/gu, ' '), 100).map((line) => `# ${line}`);
}

function indented(lines: readonly string[]): readonly string[] {
  return lines.map((line) => `  ${line}`);
}

/**
 * Returns a value as YAML on one line. Unlike the library, it escapes special spaces, which the reader of
 * configurations would turn into ordinary ones, also in a password.
 */
function flow(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(flow).join(', ')}]`;
  if (typeof value === 'object' && value !== null) {
    const pairs = Object.entries(value).map(([key, inner]) => `${flow(key)}: ${flow(inner)}`);
    return pairs.length === 0 ? '{}' : `{ ${pairs.join(', ')} }`;
  }
  if (typeof value === 'string' && /^(?!(?:null|true|false)$)\p{L}[\p{L}\d_./-]*$/iu.test(value)) {
    return value;
  }
  return JSON.stringify(value).replaceAll(/(?! )[\p{C}\p{Z}]/gu, (sign) => {
    return `\\U${(sign.codePointAt(0) ?? 0).toString(16).padStart(8, '0')}`;
  });
}
