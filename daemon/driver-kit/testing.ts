// The package @servicecenter-syncer/driver-kit/testing: types for fixtures, and the suite for other test frameworks.

export type { Target } from '../model/consumer-view.ts';
export type { DriverFixture, Lacks, RegistryFixture } from './conformance/fixture.ts';
export {
  sampleInstance,
  sampleService,
  targetIn,
  type NativeApplication,
} from './conformance/native-application.ts';
export { tryPromises, type PromiseResult, type RunOptions } from './conformance/run.ts';
export { collectPromises } from './conformance/suite.ts';
export { withHarness, type Harness, type PromiseContext } from './conformance/harness.ts';
