/** Returns a function that computes its value once for each key. Keys must not change. */
export function memoised<Key extends object, Value>(
  compute: (key: Key) => Value,
): (key: Key) => Value {
  const known = new WeakMap<Key, Value>();
  return (key) => {
    let value = known.get(key);
    if (value === undefined) known.set(key, (value = compute(key)));
    return value;
  };
}

/** Returns a function that remembers its last `count` results. They must depend only on the arguments, which must not change. */
export function withLastResults<Args extends readonly unknown[], Result>(
  count: number,
  compute: (...args: Args) => Result,
  keyOf: (...args: NoInfer<Args>) => readonly unknown[] = (...args) => args,
): (...args: Args) => Result {
  let known: readonly { readonly key: readonly unknown[]; readonly result: Result }[] = [];
  return (...args) => {
    const key = keyOf(...args);
    const found = known.find((one) => one.key.every((part, at) => part === key[at])) ?? {
      key,
      result: compute(...args),
    };
    if (found !== known[0])
      known = [found, ...known.filter((one) => one !== found)].slice(0, count);
    return found.result;
  };
}
