// Lets updates use `HTTPS_PROXY`. Chromium by itself reads it only on some Linux desktops, and never its login.

import type { AuthInfo, Session } from 'electron';
import { readProxy, type HttpProxy } from '../../proto/proxy/url.ts';
import { environmentProxy, valueOf, variableFor } from '../../proto/proxy/variables.ts';

export interface UpdateProxy {
  /** Runs a request with the settings of the system, and if that fails, as the variables say. */
  run<Result>(request: () => Promise<Result>): Promise<Result>;
  /** Returns the user and the password for a challenge, or nothing, which cancels it. */
  loginFor(challenge: Pick<AuthInfo, 'isProxy'>): readonly string[];
}

export function updateProxy(
  feedUrl: string,
  session: Pick<Session, 'setProxy'>,
  env: NodeJS.ProcessEnv,
): UpdateProxy {
  const variable = variableFor(feedUrl);
  let login: string | undefined;
  return {
    async run(request) {
      try {
        return await request();
      } catch (error) {
        if (valueOf(variable, env) === '') throw error;
      }
      const url = environmentProxy(feedUrl, env);
      const proxy = url === undefined ? undefined : readProxy(url, variable);
      await session.setProxy(proxy === undefined ? { mode: 'direct' } : rulesOf(proxy));
      login = proxy?.login;
      try {
        return await request();
      } finally {
        login = undefined;
        await session.setProxy({ mode: 'system' });
      }
    },
    loginFor({ isProxy }) {
      if (!isProxy || login === undefined) return [];
      const [user = '', ...password] = login.split(':');
      // Chromium remembers a login that works, and would ask for a wrong one again and again.
      login = undefined;
      return [user, password.join(':')];
    },
  };
}

function rulesOf({ isTls, address }: HttpProxy) {
  return { proxyRules: `${isTls ? 'https' : 'http'}://${address}` };
}
