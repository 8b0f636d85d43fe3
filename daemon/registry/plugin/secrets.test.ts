import { expect, it } from 'vitest';
import type { DriverDescription } from './definition.ts';
import { secretsOf, withoutSecrets } from './secrets.ts';

it('hides the login and secret options in texts, and leaves the data of the registry alone', () => {
  const options = { licence: { secret: true }, region: {} };
  const secrets = secretsOf({ options } as unknown as DriverDescription, {
    url: '',
    options: { licence: 'first', region: 'north' },
    registry: {
      addresses: [],
      cluster: 'a',
      pollMinMs: 1,
      credentials: { name: 'admin', password: 'second' },
    },
  });
  const said = 'admin north first second';
  const shown = 'admin north <redacted> <redacted>';
  const messageWith = (text: string) => ({
    message: text,
    condition: { detail: text },
    facts: { address: text, findings: { server: text } },
    result: { failure: { detail: text }, value: { address: said } },
    instances: [{ address: said }],
  });
  expect(withoutSecrets(messageWith(said), secrets)).toEqual(messageWith(shown));
});
