import { expect, it } from 'vitest';
import { fieldsText, readFields } from './fields.ts';

it.each([
  ['{}', ''],
  ['', ''],
  ['{"peer":"a \\"b\\"","added":0,"ok":false,"none":null,"all":[]}', 'peer=a "b" added=0 ok=false'],
  ['{"err":{"code":"EPIPE"},"keys":["a","b"],"at":[{"n":1}]}', 'err.code=EPIPE keys=a, b at.0.n=1'],
  ['{"cut off', '{"cut off'],
])('shows the fields %s by name', (json, text) => {
  expect(fieldsText(readFields(json))).toBe(text);
});
