// Reads Chromium's choice of proxies.

/** Returns the HTTP proxies of Chromium's answer (`PROXY a:3128; PROXY b:3128; DIRECT`), in order. */
export function proxyUrlsOf(choices: string): readonly string[] {
  return [...choices.matchAll(/\b(PROXY|HTTPS) ([^\s;]+)/g)].map(
    ([, kind, address]) => `${kind === 'HTTPS' ? 'https' : 'http'}://${address}`,
  );
}
