// The property that holds the tagged addresses of a Consul instance. Pure.

import * as z from 'zod';

export const taggedAddressesKey = 'consul-addresses';

const shape = z.record(
  z.string(),
  z.object({ Address: z.string(), Port: z.int().min(0).max(65_535) }),
);

/** In Consul's own format. `Address` is a host, or a whole URL. */
export type TaggedAddresses = Readonly<z.output<typeof shape>>;

/** Returns none for an invalid text, which an application of another kind may have registered under this key. */
export function readTaggedAddresses(text: string | undefined): TaggedAddresses {
  try {
    return text === undefined ? {} : shape.parse(JSON.parse(text));
  } catch {
    return {};
  }
}

/** Whether Consul's DNS answers with this address in place of the main one. */
export function isLanTag(tag: string): boolean {
  return /^lan(_ipv[46])?$/.test(tag);
}
