// What a consumer at a ServiceCenter gets for a copy: all its endpoints and properties, under the key that fits.

import type { ConsumerView, Defect, LookupScope, Target } from '../../../model/consumer-view.ts';
import { because } from '../../../model/reason.ts';
import type { Instance, Service } from '../../../model/service.ts';
import { httpTargetAt, qualifiedName, targetOf, viewOf } from '../../codec/consumer-view.ts';
import { mainEndpointOf, portlessScheme } from '../../codec/endpoints.ts';
import { fitKey } from './codec.ts';

export function consumerView(copy: Instance, service: Service): ConsumerView {
  const { environment, app, name, version } = service;
  const fitted = fitKey(service);
  const defects: Defect[] = [];
  if (fitted.environment !== environment) {
    defects.push({
      effect: 'changed',
      reason: because('view-environment-dropped', { environment }),
    });
  }
  if (fitted.version !== version) {
    const reason = because('view-version-changed', { version, fitted: fitted.version });
    defects.push({ effect: 'changed', reason });
  }
  const seen = {
    name: qualifiedName(fitted),
    isRenamed: fitted.name !== name || fitted.app !== app,
    target: calledTargetOf(copy.endpoints),
  };
  // Consumers of a ServiceCenter may understand endpoints that we cannot read. These arrive unchanged, too.
  const isUnchanged =
    seen.target === undefined && copy.endpoints[0]?.startsWith(portlessScheme) !== true;
  return isUnchanged ? { ...seen, defects } : viewOf(copy, seen, ...defects);
}

/** Frameworks pass over the `http` port that an application of a Eureka has beside its secure one. */
function calledTargetOf(endpoints: readonly string[]): Target | undefined {
  const main = endpoints[0]?.startsWith('http://') === true ? mainEndpointOf(endpoints) : undefined;
  return main?.scheme === 'rest' && main.secure ? httpTargetAt(main) : targetOf(endpoints);
}

/** To a consumer that sends its id, as all SDKs do, the server hides other environments and apps. */
export function scopeOf(service: Service): LookupScope {
  const { domain, project, environment, app, properties } = fitKey(service);
  const otherApps = properties.allowCrossApp?.toLowerCase() === 'true' ? 'allowed' : 'denied';
  return { tenant: `${domain}/${project}`, environment, app, otherApps };
}
