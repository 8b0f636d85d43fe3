// How the calls of Nacos 1.4 to 2.1 differ from those of 2.2 (docs/protocols/nacos.md, "Before 2.2"). They suit all of
// these versions, because a cluster of 2.0 or 2.1 behaves like 1.x until it has switched itself over.

import { listIn, objectOf } from '../../http/json.ts';
import { contentKeys } from './metadata-keys.ts';
import { read, readsV2, type ReadDialect } from './read-dialects.ts';
import type { NacosInstance } from './wire.ts';
import { beatOf, writesV1, type WriteDialect } from './write-dialects.ts';

export const oldReads: ReadDialect = {
  ...readsV2,
  // 1.x has a type for each instance. A service counts as persistent if all instances that do not state theirs are.
  isEphemeral: ({ group, name, cluster }, namespaceId) => ({
    call: read('/v1/ns/catalog/instances', {
      namespaceId,
      serviceName: `${group}@@${name}`,
      clusterName: cluster,
      pageNo: '1',
      pageSize: '1000000',
    }),
    decode(body) {
      const hosts = listIn(objectOf(body, 'answer').list, 'list')
        .map((each) => objectOf(each, 'host'))
        .filter(({ metadata }) => !(contentKeys.type in objectOf(metadata ?? {}, 'metadata')));
      return hosts.length === 0 || hosts.some(({ ephemeral }) => ephemeral !== false);
    },
  }),
  clearOverlay: (edited, namespace) => readsV2.clearOverlay(withType(edited), namespace),
};

export const oldWrites: WriteDialect = {
  ...writesV1,
  register(instance, namespace) {
    const request = writesV1.register(withType(instance), namespace);
    return { ...request, call: { ...request.call, isFormInQuery: true } };
  },
  claim: (instance, namespace) => writesV1.claim(withType(instance), namespace),
  renewInCluster: (target, namespace) => beatOf(target, namespace, { clusterName: target.cluster }),
  deregister(target, namespace) {
    const request = writesV1.deregister(target, namespace);
    request.call.form.set('clusterName', target.cluster);
    return request;
  },
};

/** 2.0.3 accepts both types in one service, and lists all its instances with the type of the first. */
function withType(instance: NacosInstance): NacosInstance {
  const type = instance.ephemeral ? 'ephemeral' : 'persistent';
  return { ...instance, metadata: { ...instance.metadata, [contentKeys.type]: type } };
}
