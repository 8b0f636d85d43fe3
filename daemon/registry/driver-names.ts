// The names of the built-in drivers. They are in their own file, so that checking a name loads no driver.

export const driverNames = [
  'servicecenter',
  'eureka',
  'consul',
  'nacos',
  'kubernetes',
  'zookeeper',
] as const;

export type DriverName = (typeof driverNames)[number];
