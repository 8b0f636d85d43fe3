// The publisher in the packages, which a distributor sets with environment variables. The defaults are
// reserved names (RFC 2606), so that no package names somebody who did not make it.

import { variable, type Environment } from './environment.ts';

export interface Publisher {
  readonly name: string;
  readonly email: string;
  readonly homepage: string;
}

/** SYNCER_PUBLISHER_NAME, _EMAIL and _HOMEPAGE, or the project itself. */
export function publisherFrom(environment: Environment): Publisher {
  const own = (name: string, otherwise: string): string =>
    variable(environment, `SYNCER_PUBLISHER_${name}`) ?? otherwise;
  return {
    name: own('NAME', 'ServiceCenter Syncer maintainers'),
    email: own('EMAIL', 'maintainers@servicecenter-syncer.example'),
    homepage: own('HOMEPAGE', 'https://servicecenter-syncer.example'),
  };
}
