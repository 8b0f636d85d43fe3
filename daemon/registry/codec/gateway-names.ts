// Spring Cloud Gateway makes a URI, a path and a pattern of every name in its registry, and loses all its routes if one of
// these is invalid.

export function breaksGateways(name: string): boolean {
  return /[\p{Z}\p{Cc}"#%()*<>[\\\]^`{|}]/u.test(name);
}
