import { expect, it } from 'vitest';
import { preferredApplications, skipsInterfaceLevel, type Registrations } from './levels.ts';

const hosts = {
  both: ['a'],
  mixed: ['b', 'c'],
  instanceOnly: ['d'],
  interfaceOnly: [] as string[],
};
type App = keyof typeof hosts;

const registrations: Registrations<App, string, string> = {
  instancesOf: (app) => hosts[app],
  isAtInterfaceLevel: (_app, host) => ['a', 'b', 'e'].includes(host),
  isAtApplicationLevel: (app, host) => hosts[app].includes(host),
};

it.each([
  ['both', false],
  ['mixed', true],
  ['instanceOnly', true],
  ['interfaceOnly', false],
] as const)('the application %s skips the interface level: %s', (app, skips) => {
  expect(skipsInterfaceLevel(registrations, app)).toBe(skips);
});

it('prefers an application with a provider to one that only a mapping names', () => {
  const preferred = preferredApplications(registrations, [
    { app: 'instanceOnly', providers: [], isMapped: true },
    { app: 'mixed', providers: ['b'], isMapped: true },
  ]);
  expect([...preferred]).toEqual(['mixed', 'instanceOnly']);
});

it.each([
  ['an outdated mapping', { app: 'both', providers: [], isMapped: true }],
  ['neither mapping nor provider', { app: 'instanceOnly', providers: [], isMapped: false }],
  ['no instance', { app: 'interfaceOnly', providers: ['e'], isMapped: true }],
] as const)('does not prefer an application with %s', (_what, candidate) => {
  expect([...preferredApplications(registrations, [candidate])]).toEqual([]);
});
