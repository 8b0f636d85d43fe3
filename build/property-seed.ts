// The seed of property tests. By day it is fixed, so that only a change of the code can fail a run. Nightly
// runs use random seeds and more inputs. A failure prints its seed, which `TEST_SEED` repeats.
import fc from 'fast-check';

const defaultSeed = 20_261;

fc.configureGlobal({
  // Otherwise, a list with `maxLength: 200` never gets more than 10 entries.
  defaultSizeToMaxWhenMaxSpecified: true,
  ...(process.env.TEST_NIGHTLY === '1'
    ? { numRuns: Number(process.env.TEST_PROPERTY_RUNS ?? 2000) }
    : { seed: defaultSeed, numRuns: 50 }),
  ...(process.env.TEST_SEED !== undefined && { seed: Number(process.env.TEST_SEED) }),
});
