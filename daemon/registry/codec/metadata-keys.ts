// The metadata keys for values that a registry has no field for.

/** These identify the service of an instance. An application may set them too. */
export const identityKeys = {
  app: 'syncer-app',
  name: 'syncer-service',
  version: 'syncer-version',
  environment: 'syncer-environment',
  domain: 'syncer-domain',
  project: 'syncer-project',
} as const;

export const contentKeys = {
  /** Marks an instance that was written from the common model. All other keys are its properties. */
  model: 'syncer-model',
  endpoints: 'syncer-endpoints',
  hostName: 'syncer-host',
  status: 'syncer-status',
  health: 'syncer-health',
  dataCenter: 'syncer-data-center',
  service: 'syncer-service-content',
} as const;

export const modelVersion = '1';
