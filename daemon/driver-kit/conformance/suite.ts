// The whole suite. daemon/registry/README.md explains what drivers must do.

import type { Lacks, RegistryFixture } from './fixture.ts';
import { importingContract } from './importing.ts';
import { instanceWritingContract } from './instance-writing.ts';
import { outageContract } from './outages.ts';
import { readingContract } from './reading.ts';
import { serviceWritingContract } from './service-writing.ts';

/** `makeFixture` returns a new, empty registry each time. */
export function collectPromises(
  makeFixture: () => Promise<RegistryFixture>,
  lacks: Lacks = {},
): void {
  readingContract(makeFixture, lacks);
  serviceWritingContract(makeFixture);
  instanceWritingContract(makeFixture);
  importingContract(makeFixture);
  outageContract(makeFixture, lacks);
}
