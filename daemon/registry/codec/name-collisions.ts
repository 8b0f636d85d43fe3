// Some registries ignore case where consumers ask for a service by name: of two that differ in nothing else
// they are given both.

/** Returns such names for people, `none` without any. */
export function namesAlike(names: Iterable<string>): string {
  const groups = Map.groupBy(new Set(names), (name) => name.toLowerCase());
  const alike = [...groups.values()].filter(({ length }) => length > 1);
  return alike.length === 0 ? 'none' : alike.map((group) => group.join(', ')).join('; ');
}
