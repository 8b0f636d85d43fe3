/** `Nacos 2.5.1`; only `Eureka` if the server does not tell its version. */
export function withVersion(registry: string, version = ''): string {
  return version === 'unknown' ? registry : `${registry} ${version}`.trim();
}
