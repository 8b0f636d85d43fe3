// Keeps the login out of what a built-in driver reports. The HTTP client has to leave a short password in an answer,
// because it may be one of the words by which the driver recognises the error.

import { errorMessage } from '../../../proto/error-message.ts';
import { redact, redactValues } from '../../../proto/text/redact.ts';
import type { RegistryAccess } from '../access.ts';
import type { RegistryDriver, WriteResult } from '../driver.ts';

/** As in the log, a password that is also part of the account or of an address stays: the gap would give it away. */
function secretsOf(kind: string, { addresses, credentials }: RegistryAccess): readonly string[] {
  if (credentials === undefined || 'tokenFile' in credentials) return [];
  if ('token' in credentials) return [credentials.token];
  const { name, password } = credentials;
  return [name, kind, ...addresses].some((text) => text.includes(password)) ? [] : [password];
}

export function withHiddenLogin(driver: RegistryDriver, access: RegistryAccess): RegistryDriver {
  const secrets = secretsOf(driver.kind, access);
  if (secrets.length === 0) return driver;
  const hide = <T extends { readonly detail: string }>(one: T): T => ({
    ...one,
    detail: redact(one.detail, secrets),
  });
  const hiding =
    <Args extends unknown[], T>(call: (...args: Args) => Promise<WriteResult<T>>) =>
    async (...args: Args): Promise<WriteResult<T>> => {
      const result = await call(...args);
      return result.ok ? result : { ok: false, failure: hide(result.failure) };
    };
  const { builtIn } = driver;

  return {
    ...driver,
    start(observer, memory) {
      driver.start(
        {
          changed: (change) => observer.changed(change),
          condition: (now) => observer.condition(now.state === 'unknown' ? hide(now) : now),
          consumerViewChanged: (key) => observer.consumerViewChanged?.(key),
        },
        memory,
      );
    },
    facts() {
      const facts = driver.facts();
      const { findings, badServers } = facts;
      return {
        ...facts,
        findings: redactValues(findings, secrets),
        ...(badServers && { badServers: badServers.map(hide) }),
      };
    },
    ensureService: hiding(driver.ensureService.bind(driver)),
    updateService: hiding(driver.updateService.bind(driver)),
    releaseService: hiding(driver.releaseService.bind(driver)),
    removeService: hiding(driver.removeService.bind(driver)),
    putInstance: hiding(driver.putInstance.bind(driver)),
    removeInstance: hiding(driver.removeInstance.bind(driver)),
    renew: hiding(driver.renew.bind(driver)),
    readInstance: hiding(driver.readInstance.bind(driver)),
    builtIn: builtIn && {
      ...builtIn,
      adoptInstance: hiding(builtIn.adoptInstance),
      checkServers: async () => ((await builtIn.checkServers?.()) ?? []).map(hide),
      otherContent: (signal) =>
        builtIn.otherContent(signal).catch((error: unknown) => {
          signal.throwIfAborted();
          throw new Error(redact(errorMessage(error), secrets));
        }),
    },
  };
}
