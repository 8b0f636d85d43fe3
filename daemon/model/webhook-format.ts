/** The kinds of receivers that notifications can be formatted for. */
export const webhookFormats = [
  'json',
  'alertmanager',
  'slack',
  'teams',
  'feishu',
  'dingtalk',
  'wecom',
] as const;
export type WebhookFormat = (typeof webhookFormats)[number];
