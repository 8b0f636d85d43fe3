// A driver with one fault: once it has written a copy, it reports every change 30 s late.

import { defineDriver } from '@servicecenter-syncer/driver-kit';
import { driver as template } from '../../../daemon/driver-kit/template/driver.ts';

export const driver = defineDriver({
  ...template,
  kind: 'late',
  create(options, environment) {
    const inner = template.create(options, environment);
    let delayMs = 0;
    return {
      ...inner,
      start(observer, memory) {
        const changed: typeof observer.changed = (change) => {
          if (delayMs === 0) observer.changed(change);
          else environment.clock.after(delayMs, () => observer.changed(change));
        };
        inner.start({ ...observer, changed }, memory);
      },
      putInstance(service, copy, signal) {
        delayMs = 30_000;
        return inner.putInstance(service, copy, signal);
      },
    };
  },
});
