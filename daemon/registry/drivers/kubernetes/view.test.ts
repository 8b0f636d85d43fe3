import { expect, it } from 'vitest';
import { View } from './view.ts';
import { serviceShape } from './wire.ts';

function viewOf(...names: string[]): View {
  const view = new View({
    interpret: (service: unknown) => service,
    leftOut: ({ metadata: { name } }: { metadata: { name: string } }) => ({ name }),
  } as unknown as ConstructorParameters<typeof View>[0]);
  for (const name of names) {
    view.setService(
      `shop/${name}`,
      serviceShape.parse({ metadata: { name, namespace: 'shop' }, spec: {} }),
    );
  }
  return view;
}

it('hands out each changed group once, also one that is gone', () => {
  const view = viewOf('orders', 'billing');
  const changed = () => Array.from(view.takeChanged(), ([key]) => key);
  expect(changed()).toEqual(['shop/orders', 'shop/billing']);
  expect(changed()).toEqual([]);
  view.setService('shop/orders', undefined);
  expect(changed()).toEqual(['shop/orders']);
  view.invalidateNatives();
  expect(changed()).toEqual(['shop/billing']);
});

it('forgets the problem of a deleted Service', () => {
  const view = viewOf('orders', 'billing');
  expect(view.problems().unexported).toHaveLength(2);
  view.setService('shop/orders', undefined);
  expect(view.problems().unexported).toEqual([{ name: 'billing' }]);
});
