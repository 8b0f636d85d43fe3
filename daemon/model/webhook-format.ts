/** The kinds of receivers that notifications can be formatted for. */
export const forms = [
  'json',
  'alertmanager',
  'slack',
  'teams',
  'feishu',
  'dingtalk',
  'wecom',
] as const;
export type Form = (typeof forms)[number];
