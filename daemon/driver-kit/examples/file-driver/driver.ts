export { driver } from '../../../../test/driver-kit/own-calls/driver.ts';
