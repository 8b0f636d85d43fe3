// What the demo, the desktop program and the page agree on.

/** The site whose window is shown. Its data directory has this name within that of the demo. */
export const demoHome = 'beijing';

/** What a person can make happen at the third sample site. */
export const demoActions = [
  'start-instance',
  'stop-site',
  'start-site',
  'lose-data',
  'register-again',
] as const;
export type DemoAction = (typeof demoActions)[number];
