// The keys of all messages, typed by the English catalogue, and the function that translates them.

import type en from '../locales/en.json';

/** Dotted paths to the texts of a nested catalogue. */
type Paths<Tree> = {
  [Name in keyof Tree & string]: Tree[Name] extends string ? Name : `${Name}.${Paths<Tree[Name]>}`;
}[keyof Tree & string];

/** Every message there is (`errors.config.unknown-key.text`). */
export type MessageKey = Paths<typeof en>;

export type MessageParameters = Readonly<Record<string, string | number | boolean>>;

/** Returns the text of a message with its placeholders filled. Never throws. */
export type Translate = (key: MessageKey, parameters?: MessageParameters) => string;
