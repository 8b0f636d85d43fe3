import { expect, it } from 'vitest';
import { loadConfig } from '../config/load.ts';
import { inviteAddresses } from './invite-addresses.ts';

function addressesWith(flags: Record<string, string>, ...given: string[]) {
  const machine = { hostname: 'a', stateRoot: 'state' };
  const { config } = loadConfig({ flags, environment: {}, readFile: () => '', machine });
  return inviteAddresses(config!, 1, given);
}

it.for([
  ['0.0.0.0:1', ['::1', '127.0.0.1'], ['127.0.0.1:1']],
  ['[::]:1', ['::1', '127.0.0.1'], ['[::1]:1', '127.0.0.1:1']],
  ['[::1]:1', ['::1', '127.0.0.1'], ['[::1]:1']],
  ['0.0.0.0:1', ['2001:db8::1', '[::1]:443'], ['[2001:db8::1]:1', '[::1]:443']],
] as const)(
  'at %s, keeps of %j what is listened at or may be forwarded',
  async ([rpcAddr, given, kept]) => {
    expect(await addressesWith({ rpcAddr }, ...given)).toEqual(kept);
  },
);

it('names the setting if no address is left', async () => {
  const error = { code: 'invite.not-listening', parameters: { bind: '0.0.0.0:1', all: '[::]:1' } };
  await expect(addressesWith({}, '::1')).rejects.toMatchObject(error);
  await expect(addressesWith({ rpcAdvertiseAddr: '[::1]:1' })).rejects.toMatchObject(error);
});
