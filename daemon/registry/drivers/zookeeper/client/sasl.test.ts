// Tests the messages for each way in which a server refuses a SASL login.

import { expect, it } from 'vitest';
import { ByteReader, ByteWriter } from './bytes.ts';
import { logInBySasl } from './sasl.ts';

const challenge = 'realm="zk-sasl-md5",nonce="abc",charset=utf-8,algorithm=md5-sess';
const closed = Object.assign(new Error('the server closed the connection'), { code: 'ECONNRESET' });

it.each([
  ['has no SASL', [''], /no SASL, or it expects Kerberos/],
  ['expects Kerberos', [-124], /Kerberos \(GSSAPI\), which is not supported/],
  ['refuses the password', [challenge, -115], /'app': the account or the password is wrong/],
  ['keeps clients that fail', [challenge, ''], /the password is wrong/],
  ['is old', [challenge, closed], /before 3.6 do so if the account or the password is wrong/],
  ['does not know the password', [challenge, 'rspauth=00'], /did not prove/],
])('a server that %s', async (_what, answers, message) => {
  const left = [...answers];
  const call = async () => {
    const answer = left.shift() ?? '';
    if (answer instanceof Error) throw answer;
    const body = new ByteReader(new ByteWriter().text(String(answer)).frame().subarray(4));
    return { error: typeof answer === 'number' ? answer : 0, change: 0n, body };
  };
  await expect(logInBySasl({ call }, { name: 'app', password: 'secret' })).rejects.toThrow(message);
});
