/** The values by which instances can be filtered: one status, or all but UP. */
export const statusFilters = [
  'UP',
  'not-up',
  'DOWN',
  'STARTING',
  'OUTOFSERVICE',
  'TESTING',
] as const;
