// Opens the control API of the system service to its operators. The installer decides who they are, through the
// permissions of the operator directory (proto/service/README.md).

import { existsSync } from 'node:fs';
import { chmod, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { ServerCredentials } from '@grpc/grpc-js';
import { grpcTarget, type OperatorAccess } from '../../../proto/control/address.ts';
import type { OperatorCredentials } from '../../../proto/control/operator-access.ts';
import { makeSiteKey, pemOf } from '../../mesh/trust/site-key.ts';

/** Binds the control server to one more address, and returns the port. */
export type Bind = (target: string, credentials?: ServerCredentials) => Promise<number>;

/** Does nothing without the directory, as in a container that uses the service's data directory. */
export async function openToOperators({ kind, path }: OperatorAccess, bind: Bind): Promise<void> {
  if (!existsSync(dirname(path))) return;
  // Left by a daemon that crashed. No other one runs, because this one holds the data directory.
  await rm(path, { force: true });
  if (kind === 'group-socket') {
    await bind(grpcTarget(path));
    await chmod(path, 0o660);
    return;
  }
  const { root, secret: key } = makeSiteKey();
  const certificate = pemOf(root);
  const pem = Buffer.from(certificate);
  const pair = { cert_chain: pem, private_key: Buffer.from(key) };
  const port = await bind('127.0.0.1:0', ServerCredentials.createSsl(pem, [pair], true));
  const credentials: OperatorCredentials = { port, certificate, key };
  await writeFile(path, JSON.stringify(credentials), { flag: 'wx', mode: 0o640 });
}
