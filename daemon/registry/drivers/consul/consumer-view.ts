// What consumers get for a copy from the HTTP API and from DNS: one address under its name, whatever the case.

import type { ConsumerView, Defect } from '../../../model/consumer-view.ts';
import { because } from '../../../model/reason.ts';
import type { Instance, Service } from '../../../model/service.ts';
import { readInstanceStamp } from '../../../model/stamp.ts';
import { httpTargetAt, missingKeys, movedMetadata, viewOf } from '../../codec/consumer-view.ts';
import { dialOf } from '../../codec/endpoints.ts';
import { contentTextOf } from '../../codec/service-content.ts';
import { encodeInstance } from './codec.ts';
import { contentKeys, fitsEasily } from './metadata.ts';
import { identityFor, parseServiceId } from './service-id.ts';
import { ownTags } from './tagged-addresses.ts';

/** One label. Consul warns of underscores, but answers for them. */
const dnsName = /^[\w-]{1,63}$/;

export function consumerView(copy: Instance, service: Service, dropsTagged = false): ConsumerView {
  const seen = { name: service.name.toLowerCase(), target: httpTargetAt(dialOf(copy.endpoints)) };
  const moved = movedMetadata(movedKeys(copy, service), contentKeys.more);
  return viewOf(
    copy,
    seen,
    missingInDns(copy, service),
    moved,
    dropsTagged ? lostTags(copy) : undefined,
  );
}

function lostTags({ properties }: Instance): Defect | undefined {
  const tags = ownTags(properties).join(', ');
  return tags === ''
    ? undefined
    : { effect: 'changed', reason: because('view-tagged-dropped', { tags }) };
}

function movedKeys(copy: Instance, service: Service): readonly string[] {
  if (fitsEasily(copy.properties)) return [];
  const from = readInstanceStamp(copy.properties)?.originCluster;
  const { meta } = encodeInstance(copy, identityFor(service), contentTextOf({ from, service }));
  // A copy that does not fit at all is refused.
  return meta.fits ? missingKeys(copy.properties, meta.pairs) : [];
}

function missingInDns({ properties }: Instance, { name }: Service): Defect | undefined {
  if (dnsName.test(name)) return undefined;
  // If the origin is a Consul too, its DNS does not find this name either. Its instance ids are `id@node`.
  const { originService = '', originInstance = '' } = readInstanceStamp(properties) ?? {};
  if (originInstance.includes('@') && parseServiceId(originService)?.name === name)
    return undefined;
  return { effect: 'changed', reason: because('view-not-in-dns', { name }) };
}
