// What follows from the applications and rules at this site: what consumers get for copies, what cannot be exported,
// and warnings. It is worked out again after they change, in a small part of the time.

import type { ConsumerView, UnexportedService } from '../../../model/consumer-view.ts';
import { because, type Reason } from '../../../model/reason.ts';
import type { Instance, Service, ServiceKey } from '../../../model/service.ts';
import type { Read, Step } from '../../assemble.ts';
import { consumerViewOf, type ConsumerContext } from './consumer-view.ts';
import type { Context } from './context.ts';
import { findOtherGroups, isRootUsed } from './dubbo/other-group.ts';
import { buildUrl } from './layouts/dubbo-url.ts';
import { serviceIdOf } from './service-id.ts';
import { join } from './tree.ts';

const afterChanges: Step = { share: 0.02 };
/** No watch reports changes outside the roots. */
const otherFolders: Step = { share: 0.01, minIntervalMs: 30_000 };
/** A warning names this many nodes at most. */
const maxNamed = 5;

/** A service for which the engine has asked, and what the answer depended on. */
interface Asked {
  readonly copy: Instance;
  readonly service: Service;
  /** `undefined` if the answers have depended on different things. */
  fingerprint: string | undefined;
  /** `nativeChanges` at the last answer. */
  answeredAt: number;
}

export class ApplicationIndex {
  readonly #context: Context;
  readonly #viewChanged: (key: ServiceKey) => void;
  readonly #site: ConsumerContext;
  readonly #asked = new Map<string, Asked>();
  #indexedAt = -1;
  #otherGroups: readonly string[] = [];
  #stayingRules: readonly string[] = [];
  unexported: readonly UnexportedService[] = [];

  constructor(context: Context, viewChanged: (key: ServiceKey) => void) {
    const { projector, levels, index, roots } = context;
    this.#context = context;
    this.#viewChanged = viewChanged;
    this.#site = {
      layouts: () => projector.layouts(),
      isRead: (layout) => projector.isRead(layout),
      closedFolder: (name) => (projector.isOpen(name) ? undefined : join(roots.services, name)),
      otherGroup: () => this.#otherGroup('view-dubbo-group'),
      level: (url) => levels.of(url),
      disablingRule: (url) => index.rules.disabling(url),
    };
  }

  consumerView(copy: Instance, service: Service): ConsumerView {
    const serviceId = serviceIdOf(service);
    const answeredAt = this.#context.index.nativeChanges;
    const asked = this.#asked.get(serviceId);
    if (asked === undefined) {
      const fingerprint = this.#fingerprint(copy, service);
      this.#asked.set(serviceId, { copy, service, fingerprint, answeredAt });
    } else if (asked.answeredAt !== answeredAt) {
      // The change may be undone before the next rebuild, while the engine keeps this answer.
      asked.answeredAt = answeredAt;
      if (asked.fingerprint !== this.#fingerprint(asked.copy, asked.service)) {
        asked.fingerprint = undefined;
      }
    }
    return consumerViewOf(copy, service, this.#site);
  }

  warnings(): readonly Reason[] {
    const { tree, contents } = this.#context;
    const denied = [...tree.denied.keys()].filter((path) => contents.hidesRules(path));
    const listing = (code: 'dubbo-rules-stay' | 'dubbo-rules-denied', nodes: readonly string[]) =>
      nodes.length === 0
        ? undefined
        : because(code, { count: nodes.length, nodes: nodes.slice(0, maxNamed).join(', ') });
    return [
      this.#otherGroup('dubbo-other-group'),
      listing('dubbo-rules-stay', this.#stayingRules),
      listing('dubbo-rules-denied', denied),
    ].filter((warning) => warning !== undefined);
  }

  /** Works from the tree as it was last refreshed. Rejects if the connection breaks. */
  async update(read: Read): Promise<void> {
    const context = this.#context;
    if (read.isDue(otherFolders)) {
      const matters = context.projector.layouts().includes('dubbo') && !isRootUsed(context);
      const found = await read.run(otherFolders, async () =>
        matters ? findOtherGroups(context) : [],
      );
      if (found.join() !== this.#otherGroups.join()) this.#indexedAt = -1;
      this.#otherGroups = found;
    }
    if (this.#indexedAt === context.index.nativeChanges || !read.isDue(afterChanges)) return;
    await read.run(afterChanges, () => {
      this.#rebuild();
      return Promise.resolve();
    });
  }

  #rebuild(): void {
    const { index, levels } = this.#context;
    this.#indexedAt = index.nativeChanges;
    if (this.#otherGroups.length > 0 && isRootUsed(this.#context)) this.#otherGroups = [];
    this.unexported = levels.unexported();
    this.#stayingRules = index.rules.staying();
    for (const [serviceId, { copy, service, fingerprint }] of [...this.#asked]) {
      // A service that is not here may be gone. If it is still wanted, the engine asks again.
      const isHere = index.service(serviceId) !== undefined;
      if (isHere && fingerprint === this.#fingerprint(copy, service)) continue;
      this.#asked.delete(serviceId);
      this.#viewChanged(service);
    }
  }

  #fingerprint(copy: Instance, { name }: Service): string {
    const { projector, levels, index } = this.#context;
    const url = buildUrl(copy, 0);
    const parts =
      url === undefined
        ? [projector.isOpen(name), projector.isRead('java-chassis')]
        : [this.#otherGroups, levels.of(url).hiddenBy, index.rules.of(url)];
    return JSON.stringify([projector.layouts(), ...parts]);
  }

  #otherGroup(code: 'view-dubbo-group' | 'dubbo-other-group'): Reason | undefined {
    if (this.#otherGroups.length === 0) return undefined;
    return because(code, {
      folders: this.#otherGroups.join(', '),
      root: this.#context.roots.dubbo,
    });
  }
}
