// The requests and responses by which replicas bootstrap their etcd and join it. They travel over gossip, where every
// site of the pool can claim any name. So a replica with a key signs them, and once its etcd is encrypted it acts on
// none that no replica of its site has signed.

import type { GossipPool, PoolMember } from '../../mesh/gossip/pool.ts';
import type { RootId } from '../../mesh/trust/site-key.ts';
import type { Logger } from '../../support/logger.ts';
import { maxMembers, type Admission, type Joiner } from './admission.ts';
import type { EtcdCertificates } from './certificates.ts';
import type { PaxosReply, PaxosRequest } from './bootstrap-paxos.ts';

export type BootstrapRequest =
  | { readonly cluster: string; readonly founding: PaxosRequest }
  | { readonly cluster: string; readonly join: Joiner };

export type BootstrapResponse =
  | { readonly founding: PaxosReply }
  | { readonly admission: Admission }
  /** Another key is pinned for the name of the joiner. */
  | { readonly isOtherKey: true }
  | { readonly nothing: true };

/** Fields beside those of the message. */
interface Envelope {
  /** Set if the sender's etcd is encrypted. */
  readonly tls?: true;
  readonly signature?: string;
}

export interface MessageOptions {
  readonly node: string;
  readonly pool: GossipPool;
  /** Live replicas of our cluster, including this one. */
  readonly replicas: () => readonly PoolMember[];
  /** `undefined` if this replica has no key. */
  readonly certificates: Pick<EtcdCertificates, 'sign' | 'signerOf'> | undefined;
  /** `signer` is the root that has signed the request, if any. */
  readonly answer: (
    request: BootstrapRequest,
    signer: RootId | undefined,
  ) => Promise<BootstrapResponse>;
  /** For a request that needs a signature of this site, and has none. `undefined` is no answer. */
  readonly answerStranger: (request: BootstrapRequest) => Promise<BootstrapResponse | undefined>;
  readonly isEncrypted: () => boolean;
  /** Called if a replica of this site has answered that its etcd is encrypted. */
  readonly learnEncrypted: () => void;
  readonly logger: Logger;
}

export type Ask = (
  request: BootstrapRequest,
) => Promise<readonly { readonly from: string; readonly answer: BootstrapResponse }[]>;

const queryName = 'syncer-etcd-formation';
const queryTimeoutMs = 1_500;

/** Answers the other replicas from now on, and returns the function that asks them. */
export function exchangeMessages(options: MessageOptions): Ask {
  const { node, pool, certificates, isEncrypted, logger } = options;
  /** The prefix keeps a signature from counting for anything else that the key signs. */
  const signedString = (content: object): string => `${queryName} ${JSON.stringify(content)}`;

  const write = (message: BootstrapRequest | BootstrapResponse): Buffer => {
    const content = { ...message, ...(isEncrypted() ? { tls: true } : {}) };
    const signature = certificates?.sign(signedString(content));
    return Buffer.from(JSON.stringify({ ...content, signature }));
  };

  const read = (payload: Uint8Array) => {
    const { signature, ...content } = JSON.parse(Buffer.from(payload).toString()) as Envelope;
    const signer =
      signature === undefined
        ? undefined
        : certificates?.signerOf(signedString(content), signature);
    return { content, signer };
  };

  pool.answer(queryName, async ({ payload, from }) => {
    try {
      if (!options.replicas().some(({ name }) => name === from)) return undefined;
      const { content, signer } = read(payload);
      // So two replicas that have lost their keys bootstrap a new etcd. Beside a third one, they would be a second cluster.
      const isSurplus = 'founding' in content && options.replicas().length > maxMembers;
      const request = content as BootstrapRequest;
      const response = await (signer === undefined && isEncrypted() && !isSurplus
        ? options.answerStranger(request)
        : options.answer(request, signer));
      return response && write(response);
    } catch (error) {
      logger.debug({ from, error: String(error) }, 'could not answer a question about etcd');
      return undefined;
    }
  });

  return async (request) => {
    const filterNodes = options.replicas().flatMap(({ name }) => (name === node ? [] : [name]));
    if (filterNodes.length === 0) return [];
    const { responses } = await pool.query(queryName, write(request), {
      timeoutMs: queryTimeoutMs,
      filterNodes,
    });
    const answers = responses.map(({ from, payload }) => ({ from, ...read(payload) }));
    if (answers.some(({ content, signer }) => content.tls === true && signer !== undefined)) {
      options.learnEncrypted();
    }
    return answers
      .filter(({ signer }) => signer !== undefined || !isEncrypted())
      .map(({ from, content }) => ({ from, answer: content as BootstrapResponse }));
  };
}
