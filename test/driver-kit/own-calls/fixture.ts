// The files of the kit's example.

export { lacks, makeFixture } from '../../../daemon/driver-kit/examples/file-driver/fixture.ts';
