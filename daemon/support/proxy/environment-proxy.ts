/** Whether `HTTPS_PROXY` is set, in either case. */
export function hasProxyVariable(env: NodeJS.ProcessEnv): boolean {
  return [env.HTTPS_PROXY, env.https_proxy].some(Boolean);
}
