// The fields of a log line as names and values that people can read.

export type LogField = readonly [name: string, value: string];

/** Nested objects become dotted names. Text that is no JSON object is returned as it is, without a name. */
export function readFields(json: string): readonly LogField[] {
  try {
    const value: unknown = JSON.parse(json);
    if (isObject(value)) return Object.entries(value).flatMap(([name, one]) => flatten(name, one));
  } catch {
    // Shown as it is.
  }
  return json === '' ? [] : [['', json]];
}

function flatten(name: string, value: unknown): readonly LogField[] {
  if (value === null || value === '') return [];
  if (!isObject(value)) return [[name, typeof value === 'string' ? value : JSON.stringify(value)]];
  if (Array.isArray(value) && !value.some(isObject)) {
    return value.length === 0 ? [] : [[name, value.join(', ')]];
  }
  return Object.entries(value).flatMap(([inner, one]) => flatten(`${name}.${inner}`, one));
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

/** `cluster=shanghai tookMs=12`, for searching and copying. */
export function fieldsText(fields: readonly LogField[]): string {
  return fields.map(([name, value]) => (name === '' ? value : `${name}=${value}`)).join(' ');
}
