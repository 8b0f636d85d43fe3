import { describe, expect, it } from 'vitest';
import { createTranslator } from '../../proto/text/translate.ts';
import { toCommands } from './command-line.ts';
import {
  isLoopback,
  lengthsOf,
  readAddresses,
  readInviteCode,
  writeInvitation,
} from './invitation.ts';

describe('what the wizard’s answers equal', () => {
  const toCommand = (values: ReadonlyMap<string, unknown>, code = '', isCodeUsed = false): string =>
    toCommands({ values, code, isCodeUsed }, createTranslator('en'));
  const values = new Map<string, unknown>([
    ['clusterName', 'lab one'],
    ['registry.addresses', ['http://10.0.0.1:30100']],
    ['gossip.bind', '10.0.0.1:30190'],
    ['gossip.join', ['10.0.0.2:30190', '10.0.0.3:30190']],
  ]);

  it('is a command line that a shell takes as it stands', () => {
    expect(toCommand(values)).toBe(
      [
        'syncer daemon',
        "--cluster-name 'lab one'",
        '--sc-addr http://10.0.0.1:30100',
        '--bind-addr 10.0.0.1:30190',
        '--join-addr 10.0.0.2:30190,10.0.0.3:30190',
      ].join(' \\\n  '),
    );
    expect(toCommand(new Map([['clusterName', "it's"]]))).toContain(`--cluster-name 'it'\\''s'`);
  });

  it('includes the join, but no code that is used up and no password', () => {
    expect(toCommand(values, ' 44DG8 ZR000\n0TFYD')).toMatch(
      /\n# .*\nsyncer join 44DG8-ZR000-0TFYD$/,
    );
    expect(toCommand(values, '44DG8-ZR000', true)).toMatch(/a new code.*\nsyncer join CODE$/);
    const login = new Map([
      ['registry.credentials.account', 'root'],
      ['registry.credentials.password', 'secret'],
    ]);
    expect(toCommand(login)).toMatch(/^# .*SYNCER_REGISTRY_CREDENTIALS_PASSWORD\.\nsyncer daemon$/);
  });
});

describe('an invitation', () => {
  it('is read as it was written, and bare addresses are taken, too', () => {
    const addresses = ['10.0.0.2:30190', '[fd00::1]:30190'];
    expect(readAddresses(writeInvitation(addresses))).toEqual(addresses);
    expect(readAddresses(' 10.0.0.2:30190,\n10.0.0.3:30190 ')).toEqual([
      '10.0.0.2:30190',
      '10.0.0.3:30190',
    ]);
    expect(readAddresses('10.0.0.2:30190 10.0.0.2:30190')).toEqual(['10.0.0.2:30190']);
    expect(readAddresses('')).toEqual([]);
  });

  it('knows the addresses that no other machine reaches', () => {
    expect(['127.0.0.1:30190', 'localhost', '[::1]:30190'].every(isLoopback)).toBe(true);
    expect(['10.0.0.2:30190', 'example.org:30190', '0.0.0.0:30190'].some(isLoopback)).toBe(false);
  });
});

it('tells the code of an invitation from addresses and names', () => {
  const code = '44DG8-ZR000-0TFYD-BMJPZ-338RN-72EWD-Z1GXA-R1T5S-A3EDE-71VFG';
  expect(readInviteCode(`  syncer join ${code}`)).toBe(code);
  expect(readInviteCode(code.replaceAll('-', ' '))).not.toBe('');
  for (const other of ['', '10.0.0.10:30190', 'syncer-join:10.0.0.10:30190', 'registry-one']) {
    expect(readInviteCode(other)).toBe('');
  }
});

it('tells a code that was cut off, and how much of it is there', () => {
  const code = '44DG8-ZR000-0TFYD-BMJPZ-338RN-72EWD-Z1GXA-R1T5S-A3EDE-71VFG';
  expect(lengthsOf(code)).toEqual({ found: 50, wanted: 50 });
  for (const cut of [code.slice(0, 50), code.slice(0, 17).toLowerCase()]) {
    expect(readInviteCode(cut)).toBe(cut);
    expect(lengthsOf(cut)).toEqual({ found: cut.replaceAll('-', '').length, wanted: 50 });
  }
});
