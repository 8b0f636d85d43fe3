// The login by SASL with DIGEST-MD5 (RFC 2831), as in ZooKeeper's own client with a
// `DigestLoginModule`. Only the login is protected, not the messages after it.

import { createHash, randomBytes } from 'node:crypto';
import { ByteWriter } from './bytes.ts';
import type { Connection } from './connection.ts';
import { errors, operations, ZooKeeperError } from './protocol.ts';

export interface Account {
  readonly name: string;
  readonly password: string;
}

/** The server does not accept the login. The message says why, and what to do. */
export class SaslRefused extends ZooKeeperError {
  constructor(message: string) {
    super(errors.authFailed, '');
    this.message = message;
  }
}

/** The same for every server. */
const uri = 'zookeeper/zk-sasl-md5';
const count = '00000001';

export async function logInBySasl(
  connection: Pick<Connection, 'call'>,
  account: Account,
): Promise<void> {
  /** Returns an empty text if the server refuses. Some servers say so, and others keep the session. */
  const send = async (token: string, suspicion: string): Promise<string> => {
    try {
      const { error, body } = await connection.call(operations.sasl, new ByteWriter().text(token));
      return error === 0 ? body.text() : '';
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      if (code !== 'ECONNRESET') throw error;
      const hint = `${message} during the SASL login; servers before 3.6 do so if ${suspicion}`;
      throw Object.assign(new Error(hint), { code });
    }
  };
  const challenge = await send('', 'they expect Kerberos, which is not supported');
  const field = (name: string): string | undefined =>
    new RegExp(`(?:^|,)${name}="([^"]*)"`).exec(challenge)?.[1];
  const [realm = '', nonce] = [field('realm'), field('nonce')];
  if (nonce === undefined) {
    throw new SaslRefused(
      'ZooKeeper offers no SASL login with a password (DIGEST-MD5): it has no SASL, or it expects ' +
        'Kerberos (GSSAPI), which is not supported',
    );
  }
  const clientNonce = randomBytes(24).toString('base64');
  const secret = md5(bytesOf(account.name), ':', bytesOf(realm), ':', bytesOf(account.password));
  const session = md5(secret, `:${nonce}:${clientNonce}`).toString('hex');
  const proofOf = (method: string): string => {
    const request = md5(`${method}:${uri}`).toString('hex');
    return md5(`${session}:${nonce}:${count}:${clientNonce}:auth:${request}`).toString('hex');
  };
  const name = account.name.replaceAll(/["\\]/g, '\\$&');
  const answer = await send(
    `charset=utf-8,username="${name}",realm="${realm}",nonce="${nonce}",nc=${count},` +
      `cnonce="${clientNonce}",digest-uri="${uri}",response=${proofOf('AUTHENTICATE')},qop=auth`,
    'the account or the password is wrong',
  );
  if (answer === '') {
    throw new SaslRefused(
      `ZooKeeper refuses the SASL login of '${account.name}': the account or the password is wrong`,
    );
  }
  if (answer !== `rspauth=${proofOf('')}`) {
    throw new SaslRefused(
      `the server did not prove that it knows the password of '${account.name}'`,
    );
  }
}

/** The RFC demands Latin-1 for a text that has no other characters. */
function bytesOf(text: string): Buffer {
  return Buffer.from(text, /[\u0100-\uffff]/.test(text) ? 'utf8' : 'latin1');
}

function md5(...parts: readonly (string | Buffer)[]): Buffer {
  return parts.reduce((hash, part) => hash.update(part), createHash('md5')).digest();
}
