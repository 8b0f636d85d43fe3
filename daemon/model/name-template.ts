// Templates for new names in rules: text with placeholders for the present names, such as
// `{app}-{service}` or `{service.1:upper}`. `config/` checks it, `sync/` fills it.

/** What a placeholder may stand for. */
export const nameFields = [
  'service',
  'app',
  'environment',
  'version',
  'domain',
  'project',
  'cluster',
] as const;
export type NameField = (typeof nameFields)[number];

/** A placeholder in a template. */
export interface Placeholder {
  readonly field: NameField;
  /** Which `*` of the rule's pattern for the field, from 1; 0 for the whole field. */
  readonly star: number;
  readonly fold: 'lower' | 'upper' | undefined;
}

/** Fixed text and placeholders, in order. */
export type NameTemplate = readonly (string | Placeholder)[];

const placeholderPattern = new RegExp(
  String.raw`^\{(${nameFields.join('|')})(?:\.([1-9]))?(?::(lower|upper))?\}$`,
);

/** Reads a template, which may be plain text. `undefined` if it contains an invalid placeholder. */
export function parseNameTemplate(text: string): NameTemplate | undefined {
  const parts = text.split(/(\{[^{}]*\})/).filter((part) => part !== '');
  const template = parts.map((part) => {
    const match = placeholderPattern.exec(part);
    if (match === null) return part;
    const [, field, star = '0', fold] = match;
    return { field, star: Number(star), fold } as Placeholder;
  });
  const isValid = template.every((part) => typeof part !== 'string' || !/[{}]/.test(part));
  return isValid ? template : undefined;
}

/** Returns the name; `read` returns the value of a placeholder. */
export function fillName(
  template: NameTemplate,
  read: (placeholder: Placeholder) => string,
): string {
  return template
    .map((part) => {
      if (typeof part === 'string') return part;
      const text = read(part);
      if (part.fold === undefined) return text;
      return part.fold === 'lower' ? text.toLowerCase() : text.toUpperCase();
    })
    .join('');
}
