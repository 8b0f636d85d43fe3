import { expect, it } from 'vitest';
import { loadConfig } from './load.ts';
import { thisMachine } from './machine.ts';

function load(defaults: string, file: string) {
  const environment = { SYNCER_SC_PLUGIN: 'kubernetes', SYNCER_REGISTRY_DEFAULTS: defaults };
  const flags = { config: '/etc/syncer.yaml' };
  const { entries, problems } = loadConfig({
    flags,
    environment,
    readFile: () => file,
    machine: thisMachine({}),
  });
  return { options: entries.find(({ key }) => key === 'registry.options')?.value, problems };
}

it.each(['isolate: true, namespace: far', '{ isolate: true, namespace: far }'])(
  'takes options from %s, unless the file has them',
  (defaults) => {
    expect(load(defaults, '')).toEqual({
      options: { isolate: true, namespace: 'far' },
      problems: [],
    });
    expect(
      load(defaults, 'registry: { options: { namespace: near, address: pod } }').options,
    ).toEqual({ isolate: true, namespace: 'near', address: 'pod' });
  },
);

it.each(['isolated: true', 'isolate: [', 'isolate=true'])(
  'names the variable if it holds %s',
  (defaults) => {
    expect(JSON.stringify(load(defaults, '').problems)).toContain('SYNCER_REGISTRY_DEFAULTS');
  },
);
