import { expect, it, onTestFinished } from 'vitest';
import { startLabRegistry } from '../../../daemon/lab/lab.ts';
import { startApplications } from '../application.ts';
import { watchByHistory } from './nothing-goes.ts';

async function watchTwo() {
  const lab = await startLabRegistry();
  onTestFinished(() => lab.close());
  const applications = startApplications(lab.url);
  onTestFinished(() => applications.stop());
  const service = await applications.service({ serviceName: 'orders' });
  const register = (instanceId: string) => applications.instance(service, { instanceId });
  await register('a');
  await applications.remove(service, 'a');
  await Promise.all(['a', 'b'].map(register));
  const watch = await watchByHistory([{ cluster: 'here', url: lab.url }]);
  return {
    lab,
    register,
    remove: (id: string) => applications.remove(service, id),
    release: (id: string) => watch.release('here', [`${service}/${id}`]),
    missed: async () => (await watch.stop()).map(({ detail }) => detail.split('/')[1]),
  };
}

it('reports an instance that was away for a moment, but not before the watch began', async () => {
  const { register, remove, missed } = await watchTwo();
  await remove('b');
  await register('b');
  expect(await missed()).toEqual(['b']);
});

it('reports what was lost with the data of the lab, unless it was released', async () => {
  const { lab, release, missed } = await watchTwo();
  release('b');
  lab.registry.loseData();
  expect(await missed()).toEqual(['a']);
});
