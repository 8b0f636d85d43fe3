// Two registries of one kind, and a registration at the first that fills every field of their schema.

export type Side = 0 | 1;

export interface Pair {
  /** The address of each registry, with the options of its driver. */
  readonly sites: readonly { readonly address: string; readonly options?: object }[];
  register(): Promise<void>;
  /** Returns what a consumer gets, in the registry's own format. */
  read(side: Side): Promise<unknown>;
}

export interface FieldCase {
  readonly kind: string;
  readonly missing: string | undefined;
  /** The paths that do not arrive, each with its name in `syncer diff`. A path includes those below it. */
  readonly named: Readonly<Record<string, string>>;
  /** The paths that neither arrive nor are named. The manual states each as a limit. */
  readonly limits?: readonly string[];
  /** The paths that may differ or be empty, by the reason. */
  readonly exempt: Readonly<Record<string, readonly string[]>>;
  /** `own` closes a server at the end of the test. */
  start(own: <Server extends { close(): unknown }>(server: Server) => Server): Promise<Pair>;
}

export async function send(method: string, url: string, body: object): Promise<string> {
  const answer = await fetch(
    url,
    body instanceof URLSearchParams
      ? { method, body }
      : { method, body: JSON.stringify(body), headers: { 'content-type': 'application/json' } },
  );
  const text = await answer.text();
  if (!answer.ok) throw new Error(`${method} ${url}: ${answer.status} ${text}`);
  return text;
}

export async function get<Answer>(url: string, headers = {}): Promise<Answer> {
  const answer = await fetch(url, { headers: { accept: 'application/json', ...headers } });
  if (!answer.ok) throw new Error(`${url}: ${answer.status} ${await answer.text()}`);
  return (await answer.json()) as Answer;
}
