// The package @servicecenter-syncer/driver-kit, explained in README.md. These exports are version 1 of the driver API,
// so existing ones must stay.

export {
  defineDriver,
  driverApi,
  type DriverDefinition,
  type DriverDraft,
  type DriverOption,
  type LocalText,
  type OptionValues,
  type PluginDriver,
  type PluginEnvironment,
} from '../registry/plugin/definition.ts';
export type { RegistryAccess } from '../registry/access.ts';
export type { ConsumerRules } from '../registry/plugin/consumer-rules.ts';
export type { ContentRules } from '../registry/plugin/content-rules.ts';

export type {
  EnsuredService,
  InstanceRef,
  ReadLoad,
  RegistryChange,
  RegistryCondition,
  RegistryFacts,
  RegistryMemory,
  RegistryObserver,
  ServiceRef,
  UnknownReason,
  WriteFailure,
  WriteResult,
} from '../registry/driver.ts';
export {
  leaseSecondsOf,
  serviceKeyText,
  type DataCenterInfo,
  type HealthCheck,
  type Instance,
  type InstanceStatus,
  type Schema,
  type Service,
  type ServiceKey,
  type ServicePath,
  type StringMap,
} from '../model/service.ts';
export {
  readInstanceStamp,
  readServiceStamp,
  stampInstance,
  stampService,
  withoutStamp,
  type InstanceStamp,
} from '../model/stamp.ts';

export {
  assembleDriver,
  type DriverContext,
  type DriverParts,
  type Entry,
  type ListResult,
  type Page,
  type Sink,
  type Source,
} from './assembly.ts';
export type {
  ImpliedServices,
  Put,
  SinkResult,
  StoredServices,
  Written,
} from '../registry/writer/sink.ts';
export type { RegistryError, Result } from '../registry/result.ts';
export { createHttpClient, type HttpClient, type HttpClientOptions } from './http-client.ts';
export type { HttpRequest } from '../registry/http/client.ts';
export { AnswerError, listOf, objectOf } from '../registry/http/json.ts';

export {
  createSnapshotFeed,
  type ReadingTrouble,
  type Snapshot,
  type SnapshotFeed,
} from '../registry/informer/snapshot-feed.ts';
export { createRoundLoop, type RoundLoop } from '../registry/informer/poll-loop.ts';
export { createLeaseTable, type LeaseTable } from '../registry/writer/lease-table.ts';
export { createKeyedLock, type KeyedLock } from '../support/keyed-lock.ts';
export { eachLimited } from '../registry/each-limited.ts';
export { inBatches } from '../support/batches.ts';
export { dialOf, type Dial } from '../registry/codec/endpoints.ts';
export { isOfNacosSync, markForNacosSync } from '../registry/codec/other-tools.ts';
export { refusalToRemove, refusalToReplace } from '../registry/writer/ownership.ts';
export {
  conflict,
  done,
  failedAs,
  notOurs,
  serviceGone,
  tooLarge,
  type Failed,
} from '../registry/write-failure.ts';
export { classifyError, type CallFailure } from '../registry/http/call-failure.ts';
export { backoff, type Backoff } from '../support/backoff.ts';
export { sleep, systemClock, type Clock, type Timer } from '../support/clock.ts';
export { silentLogger, type Logger } from '../support/logger.ts';
export { systemRandom, type Random } from '../support/random.ts';
