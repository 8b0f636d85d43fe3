import { describe, expect, it } from 'vitest';
import { createMadeServices } from './made-services.ts';

const tenant = { domain: 'default', project: 'default' };

describe('services that we created', () => {
  it('need no lookup for the first registration of an instance', () => {
    const made = createMadeServices();
    expect(made.isFirst(tenant, 's', 'i')).toBe(false);
    made.made(tenant, 's');
    expect(made.isFirst(tenant, 's', 'i')).toBe(true);
    expect(made.isFirst(tenant, 's', 'i')).toBe(false);
    expect(made.isFirst(tenant, 's', 'j')).toBe(true);
    expect(made.isFirst({ domain: 'other', project: 'default' }, 's', 'k')).toBe(false);
  });

  it('are left to the feed as soon as it shows them', () => {
    const made = createMadeServices();
    made.made(tenant, 's');
    made.seen(tenant, 's');
    expect(made.isFirst(tenant, 's', 'i')).toBe(false);
  });

  it('are forgotten if there are too many, the oldest first', () => {
    const made = createMadeServices();
    for (let number = 0; number <= 20_000; number++) made.made(tenant, `s-${number}`);
    expect(made.isFirst(tenant, 's-0', 'i')).toBe(false);
    expect(made.isFirst(tenant, 's-20000', 'i')).toBe(true);
  });
});
