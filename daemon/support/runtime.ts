// Whether this Node can run the product. `launch.mjs` asks the same, and prefers a Node that lacks nothing.

/** With an older Node-API, the binary of better-sqlite3 does not fail to load: it crashes the process. */
const neededNodeApi = 10;

export function isNodeEnough({ napi }: Readonly<NodeJS.Dict<string>>): boolean {
  return Number(napi) >= neededNodeApi;
}

/** Returns the next version after this one that has that Node-API. */
export function neededNode({ node }: { readonly node: string }): string {
  return node.startsWith('23.') ? '23.6.0' : '22.14.0';
}
