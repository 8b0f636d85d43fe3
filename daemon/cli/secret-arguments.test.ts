import { expect, it } from 'vitest';
import { isSecretName } from '../../proto/text/redact.ts';
import { configKeys } from '../config/keys.ts';
import { secretsForErrors, secretsIn } from './secret-arguments.ts';

it.each([
  ['daemon --encrypt one,two --node a', ['one,two', 'one', 'two']],
  ['daemon --encrypt one two --node a', ['one', 'two']],
  ['daemon --notify-url=https://chat/x?a=b', ['https://chat/x?a=b']],
  ['config set registry.credentials.password=p guard.count=5', ['p']],
  ['config set registry.options.licence=p', ['p']],
  ['keys install one', ['one']],
  ['join 4G51A 0A00A --json', ['4G51A', '0A00A']],
  ['join --data-dir d 4G51A-0A00A-7ZQY1-X', ['4G51A-0A00A-7ZQY1-X']],
  ['daemon --join-addr 10.0.0.1:30190 --sc-addr http://sc', []],
  ['daemon --sc-addr=ada:p,w@e:8761/eureka', ['ada:p,w']],
  ['move start --to nacos://n?secretKey=s&namespace=a', ['secretKey=s']],
  ['keys list', []],
])('finds the secrets of “%s”', (line, secrets) => {
  expect([...new Set(secretsIn(line.split(' ')))]).toEqual(secrets);
});

it('knows which keys and flags the schema calls secret', () => {
  for (const { path, flag, secret } of configKeys) {
    for (const name of flag === undefined ? [path] : [path, `--${flag}`]) {
      const isSecret = secret || isSecretName(name) || name.startsWith('registry.options');
      expect(secretsIn([`${name}=value`]).includes('value'), name).toBe(isSecret);
    }
  }
});

it('lets an error show a namespace, but no secret or unknown option', async () => {
  const options = ['namespace=staging', 'etcdPassword=one', 'licence=two'];
  for (const prefix of ['registry.options.', 'from.registry.options.']) {
    const secrets = await secretsForErrors(options.map((option) => prefix + option));
    expect([...new Set(secrets)]).toEqual(['one', 'two']);
  }
});
