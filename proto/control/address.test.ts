import { expect, it } from 'vitest';
import { controlAddress } from './address.ts';

const onWindows = (directory: string) => controlAddress(directory, 'win32', {});

it('gives a directory one pipe on Windows, however it is spelled', () => {
  const spellings = ['C:\\Data\\Syncer', 'c:\\data\\syncer', 'c:/DATA/syncer/'];
  expect(new Set(spellings.map((directory) => onWindows(directory).path)).size).toBe(1);
  expect(onWindows('C:\\Data\\Other').path).not.toBe(onWindows('C:\\Data\\Syncer').path);
});

it('admits operators to the system service only', () => {
  expect(onWindows('c:\\programdata\\SYNCER').operators?.kind).toBe('credentials-file');
  expect(onWindows('C:\\syncer').operators).toBeUndefined();
  expect(controlAddress('/srv/syncer', 'linux').operators).toBeUndefined();
});

it('keeps the socket of the service where it was', { tags: 'posix' }, () => {
  expect(controlAddress('/var/lib/syncer', 'linux')).toMatchObject({
    path: '/var/lib/syncer/control/control.sock',
    operators: { kind: 'group-socket', path: '/run/syncer/control.sock' },
  });
});
