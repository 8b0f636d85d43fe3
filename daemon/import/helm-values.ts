// Combines the Helm values in one object of a deployment tool. The tools use few key names, with the same meanings, so
// the keys decide and not the kind of the object. Pure.

import { fieldsOf, isFields, listOf, textOf, type Fields } from './documents.ts';

/** Each holds an object, a text of YAML, or a list of objects and file names. Later ones take precedence. */
export const inlineKeys = [
  'values',
  'valuesObject',
  'valuesInline',
  'valuesContent',
  'valuesTemplate',
  'release_values',
  'overrides',
];
/** Each holds arguments of `helm --set`. */
const setKeys = ['parameters', 'set', 'setString', 'setValues'];
/** Each names values that are not in the input, or cannot be applied without the tool. */
const externalKeys = [
  'valueFiles',
  'valuesFile',
  'valuesFiles',
  'values_files',
  'additionalValuesFiles',
  'fileParameters',
  'valuesSecrets',
  'secrets',
  'set_values',
  'setValueTemplates',
];
const allKeys = [...inlineKeys, ...setKeys, ...externalKeys, 'valuesFrom'];
/** Deeper than any key of the chart. An alias can make values endless. */
const maxDepth = 16;

interface Input {
  /** Returns `undefined` if the text is not valid. */
  readonly parse: (text: string, key: string) => unknown;
  /** Returns an entry of a ConfigMap or Secret of the input. */
  readonly entry: (kind: string, name: string, key: string) => string | undefined;
}

export function holdsValues(object: Fields): boolean {
  return allKeys.some((key) => key in object);
}

/** `missing` names the values that could not be read, and `overridden` those that the tool ignores. */
export function valuesIn(holder: Fields, { parse, entry }: Input) {
  const missing: string[] = [];
  const miss = (key: string, item?: unknown): Fields => {
    const name = textOf(isFields(item) ? (item.path ?? item.name) : item);
    // A URL may contain a secret.
    missing.push(/^[\w$./{} -]+$/.test(name) ? `${key}: ${name}` : key);
    return {};
  };
  const layerOf = (key: string, given: unknown): Fields => {
    const layer = typeof given === 'string' ? parse(given, key) : given;
    return isFields(layer) || layer === null ? fieldsOf(layer) : miss(key);
  };
  // Flux names files beside the chart.
  for (const object of [holder, fieldsOf(fieldsOf(holder.chart).spec)]) {
    for (const key of externalKeys) for (const item of listOf(object[key])) miss(key, item);
  }
  // Argo CD does not merge these two.
  const overridden = isFields(holder.valuesObject) && 'values' in holder ? ['values'] : [];
  const inline = inlineKeys
    .filter((key) => !overridden.includes(key))
    .flatMap((key) =>
      listOf(holder[key]).map((item) => {
        const isFile = Array.isArray(holder[key]) && /^.+$/.test(textOf(item));
        return isFile ? miss(key, item) : layerOf(key, item);
      }),
    );
  const references = listOf(holder.valuesFrom).map(fieldsOf);
  const referenced = references.map((item) => {
    const { name, key, valuesKey } = fieldsOf(item.configMapKeyRef ?? item.secretKeyRef ?? item);
    const kind = textOf(item.kind) || ('secretKeyRef' in item ? 'Secret' : 'ConfigMap');
    const text = entry(kind, textOf(name), textOf(key ?? valuesKey) || 'values.yaml');
    if (text === undefined || 'targetPath' in item) return miss('valuesFrom', name);
    return layerOf('valuesFrom', text);
  });
  // Fleet lets references override the inline values. Flux and Crossplane, whose `chart` is an object, do the opposite.
  const isFleet = !isFields(holder.chart) && references.every((item) => !('kind' in item));
  const layers = isFleet ? [...inline, ...referenced] : [...referenced, ...inline];
  let values = layers.reduce((below, above) => merged(below, above), {});
  for (const key of setKeys) {
    for (const [name, value] of argumentsIn(holder[key])) {
      const isTemplate = /\{\{|\$/.test(textOf(value));
      if (name === '' || value === undefined || isTemplate) miss(key, name);
      else values = fieldsOf(withValue(values, stepsOf(name), valueOf(value)));
    }
  }
  return { values, missing, overridden };
}

/** As in Helm, objects are merged, and everything else is replaced. */
export function merged(below: Fields, above: Fields, depth = maxDepth): Fields {
  const pairs = Object.entries(above).map(([key, value]) => {
    const other = below[key];
    const areObjects = depth > 0 && isFields(value) && isFields(other);
    return [key, areObjects ? merged(other, value, depth - 1) : value] as const;
  });
  return { ...below, ...Object.fromEntries(pairs) };
}

function argumentsIn(given: unknown): readonly (readonly [string, unknown])[] {
  if (isFields(given)) return Object.entries(given);
  return listOf(given)
    .map(fieldsOf)
    .map(({ name, value, values }) => [textOf(name), values ?? value]);
}

/** Splits a name such as `hosts[0]` or `annotations.example\.com/team`. */
function stepsOf(name: string): readonly (string | number)[] {
  return Array.from(name.matchAll(/\[(\d{1,4})\]|(?:\\.|[^.[])+/g), ([step, index]) =>
    index === undefined ? step.replaceAll('\\', '') : Number(index),
  ).slice(0, maxDepth);
}

function valueOf(given: unknown): unknown {
  if (given === 'null') return null;
  const list = /^\{([^{}]*)\}$/.exec(textOf(given))?.[1];
  return list === undefined ? given : list.split(',');
}

function withValue(into: unknown, steps: readonly (string | number)[], value: unknown): unknown {
  const [step, ...rest] = steps;
  if (step === undefined) return value;
  if (typeof step === 'string') {
    return { ...fieldsOf(into), [step]: withValue(fieldsOf(into)[step], rest, value) };
  }
  const list = [...listOf(into)];
  list[step] = withValue(list[step], rest, value);
  return list;
}
