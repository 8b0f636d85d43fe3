// What the server in use says about itself and its cluster.

import type { ServerHistory } from '../../assemble.ts';
import { listIn, objectOf } from '../../http/json.ts';
import { KnownServers } from '../../servers/known-servers.ts';
import type { NacosApi } from './api.ts';
import type { NacosAddress } from './options.ts';
import type { ApiRequest, ReadDialect } from './read-dialects.ts';

const answerTimeoutMs = 2_000;

export class ClusterState {
  version: string | undefined;
  isClustered = false;
  /** The cluster names each of our addresses as one of its servers, so none is a load balancer. */
  isDirect = false;
  history: ServerHistory | undefined;
  readonly #api: Pick<NacosApi, 'state' | 'members' | 'read'>;
  readonly #addresses: readonly NacosAddress[];
  readonly #members: KnownServers;
  /** Unlike `isClustered`, it is not assumed of a server that does not report its state. */
  #hasOthers = false;
  #isDue = true;
  #asking: Promise<void> | undefined;

  constructor(
    api: Pick<NacosApi, 'state' | 'members' | 'read'>,
    addresses: readonly NacosAddress[],
    onReplaced: () => void,
  ) {
    this.#api = api;
    this.#addresses = addresses;
    this.#members = new KnownServers(
      () => this.#readBriefly((dialect) => dialect.members()),
      onReplaced,
    );
  }

  /** Whether `isReplaced` cannot tell, because the account may not list the servers. */
  get isAnonymous(): boolean {
    return this.#mayBeReplaced && this.#members.names.length === 0;
  }

  get #mayBeReplaced(): boolean {
    return this.#addresses.length === 1 && !this.isDirect;
  }

  /** Whether the only address, as that of a load balancer, leads to another Nacos now. */
  async isReplaced(): Promise<boolean> {
    return this.#mayBeReplaced && this.#members.areReplaced();
  }

  /** A server that does not report its state is asked once in each full read. After a gap, it may have another version. */
  beginFullRead(isAfterGap: boolean): void {
    if (isAfterGap) this.version = undefined;
    this.#isDue = true;
  }

  /** Asks if that is due. A known cluster is not waited for: it answers late while one of its servers is frozen. */
  async update(): Promise<void> {
    if (!this.#isDue || this.version !== undefined) return;
    this.#isDue = false;
    this.#asking ??= this.#ask().finally(() => (this.#asking = undefined));
    if (!this.isClustered) await this.#asking;
  }

  /** A standalone server describes itself when it starts. In a cluster, the servers renew that all the time. */
  async readHistory(): Promise<void> {
    this.history = undefined;
    if (this.#hasOthers) return;
    const run = await this.#readBriefly((dialect) => ({
      ...dialect.members(),
      decode: describedAt,
    }));
    if (run !== undefined) this.history = { run };
  }

  async #readBriefly<T>(request: (dialect: ReadDialect) => ApiRequest<T>): Promise<T | undefined> {
    const signal = AbortSignal.timeout(answerTimeoutMs);
    const answer = await this.#api.read(request, signal).catch(() => undefined);
    return answer?.ok === true ? answer.value : undefined;
  }

  async #ask(): Promise<void> {
    const state = await this.#api.state();
    this.version = state?.version;
    this.isClustered = state?.isClustered ?? this.isClustered;
    const members = this.isClustered ? await this.#api.members() : undefined;
    // No answer, as during a failover, does not turn the addresses into load balancers.
    if (members?.ok === false && members.error.kind === 'failed') return;
    this.#hasOthers = members?.ok === true && members.value.length > 1;
    this.isDirect =
      members?.ok === true &&
      this.#addresses.every(({ origin }) => members.value.includes(new URL(origin).host));
  }
}

function describedAt(body: unknown): string | undefined {
  const [self, ...others] = listIn(objectOf(body, 'answer').data, 'members');
  const { lastRefreshTime } = objectOf(objectOf(self, 'member').extendInfo, 'extendInfo');
  return typeof lastRefreshTime === 'number' && others.length === 0
    ? String(lastRefreshTime)
    : undefined;
}
