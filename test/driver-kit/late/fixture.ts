// The template's registry.

export { makeFixture } from '../../../daemon/driver-kit/template/fixture.ts';
