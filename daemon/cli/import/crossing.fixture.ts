// Imports a text, loads the written files as a daemon does, and lets their rules decide about some services.

import { expect } from 'vitest';
import { createTranslator } from '../../../proto/text/translate.ts';
import { rulesOf } from '../../config/rule-values.ts';
import type { Config } from '../../config/schema.ts';
import { sampleInstance, sampleService } from '../../driver-kit/conformance/native-application.ts';
import type { Service } from '../../model/service.ts';
import { defaultKey } from '../../registry/codec/service-ids.ts';
import { choiceFor, compileRules, isOfferedTo, nameUnder } from '../../sync/rules/rules.ts';
import { setupIn } from '../../import/read-setup.ts';
import type { ImportOptions } from '../../import/setup.ts';
import { loadSiteFile, siteFiles } from './site-files.ts';

/** The tags of a service, and the properties of its instance. */
type Details = Partial<Pick<Service, 'tags' | 'properties'>>;

/** `edit` changes the text of each file before it is loaded. */
export function imported(
  content: string | Uint8Array,
  options: Partial<ImportOptions> = {},
  edit = (text: string): string => text,
) {
  const bytes = typeof content === 'string' ? Buffer.from(content) : content;
  const setup = setupIn(bytes, 'input', { paused: false, ...options });
  const files = siteFiles(setup, '.', { t: createTranslator('en'), locale: 'en' });
  const configs = new Map<string, Config>();
  for (const file of files) {
    const { config, problems } = loadSiteFile({ ...file, text: edit(file.text) });
    expect(problems).toEqual([]);
    if (config !== undefined) configs.set(config.clusterName, config);
  }
  const configOf = (site: string): Config => configs.get(site) ?? expect.fail(`no site ${site}`);
  return {
    sites: [...configs.keys()],
    notes: setup.notes.map(({ code, subject }) => `${code}: ${subject}`),
    registry: (site: string) => configOf(site).registry,
    /** Returns `site: app/name` for each copy of a native of `origin`. `native` is `name` or `app/name`. */
    copiesOf: (origin: string, native: string, { tags = {}, properties = {} }: Details = {}) => {
      const [name = '', app = defaultKey.app] = native.split('/').reverse();
      const service = { ...sampleService(), ...defaultKey, serviceId: 's', app, name, tags };
      const instance = { ...sampleInstance(), serviceId: 's', version: '', properties };
      const exporter = compileRules(rulesOf(configOf(origin)));
      const verdict = exporter.exportVerdict(service);
      if (!choiceFor(verdict, instance, service).included) return [];
      const offered = nameUnder(exporter, service, '');
      return [...configs].flatMap(([site, config]) => {
        if (site === origin || !isOfferedTo(site, verdict.offeredTo)) return [];
        const importer = compileRules(rulesOf(config));
        if (!choiceFor(importer.importVerdict(offered, origin), instance, offered).included)
          return [];
        const copy = nameUnder(importer, offered, origin);
        return [`${site}: ${copy.app}/${copy.name}`];
      });
    },
  };
}

/** Checks the import of any dump of test/fixtures/import/database.sql. */
export function expectSampleDatabase(dump: Uint8Array, options: Partial<ImportOptions> = {}): void {
  const { sites, registry, copiesOf, notes } = imported(dump, options);
  expect(sites).toEqual(['old', '上海-生产', 'O-Brien-s-zk']);
  expect(registry('old').addresses).toEqual(['http://10.1.0.5:8761/eureka']);
  expect(registry('上海-生产')).toMatchObject({
    addresses: ['http://10.1.0.6:8848', 'http://10.1.0.7:8848'],
    credentials: { account: 'mover', password: `s3'c"r\\e;t),(密 -- /* %_` },
    options: { namespace: 'prod' },
  });
  expect(copiesOf('old', 'orders')).toEqual(['上海-生产: SHOP/orders']);
  expect(copiesOf('old', 'stock')).toEqual([]);
  expect(copiesOf('上海-生产', '订单')).toEqual(['old: default/订单']);
  expect(copiesOf('上海-生产', 'prices')).toEqual([]);
  const provider = (version: string) =>
    copiesOf('O-Brien-s-zk', 'a.Api', { properties: { interface: 'a.Api', version } });
  expect([provider('1.0'), provider('2.0')]).toEqual([['上海-生产: default/a.Api'], []]);
  expect(notes).toEqual(['paused: prices (上海-生产 → old)', 'eureka-names: old']);
}
