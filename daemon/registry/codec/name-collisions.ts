// Some registries ignore case in service names, so consumers get the instances of both `Orders` and `orders`.

/** Lists the names that differ only in case, or returns `none`. */
export function nameCollisions(names: Iterable<string>): string {
  const groups = Map.groupBy(new Set(names), (name) => name.toLowerCase());
  const alike = [...groups.values()].filter(({ length }) => length > 1);
  return alike.length === 0 ? 'none' : alike.map((group) => group.join(', ')).join('; ');
}
