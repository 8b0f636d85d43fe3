// Tells production from other environments. Only a ServiceCenter has a field for them. Elsewhere, people name a
// namespace, a group or a tenant after the environment.

const stages = Object.entries({
  development: /^dev(elop(ment)?)?$/,
  testing: /^(test(ing)?|qa|sit)$/,
  acceptance: /^(acceptance|uat)$/,
  staging: /^(stag(e|ing)|preprod(uction)?)$/,
  sandbox: /^sandbox$/,
});

function wordsOf(names: readonly string[]): readonly string[] {
  return names.flatMap(
    (name) =>
      name
        .toLowerCase()
        .replace(/^pre$|pre[-_]prod/, 'preprod')
        .match(/[a-z]+/g) ?? [],
  );
}

/** Returns the environment other than production that one of these parts of a key names; empty if none does. */
export function stageOf(names: readonly string[]): string {
  const words = wordsOf(names);
  return stages.find(([, pattern]) => words.some((word) => pattern.test(word)))?.[0] ?? '';
}

/** Returns a text that sorts production first, then keys that name no environment, then the others. */
export function environmentRank(names: readonly string[]): string {
  const stage = stageOf(names);
  if (stage !== '') return `2${stage}`;
  return wordsOf(names).some((word) => /^(prod(uction)?|prd)$/.test(word)) ? '0' : '1';
}
