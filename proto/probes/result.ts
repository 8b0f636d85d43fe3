/** What answered at an address. */
export interface ProbeResult {
  readonly ok: boolean;
  /** `servicecenter`, `gossip`, `rpc-port`, `http`, `free`, `in-use`, `nothing`, … */
  readonly found: string;
  readonly detail: Readonly<Record<string, string | number>>;
}
