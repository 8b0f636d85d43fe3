// Words a message for each kind of receiver. What registries and peers said remains plain text everywhere: no
// mark-up, no mentions of people, no links.

import { createHmac } from 'node:crypto';
import type { Text } from '../../../proto/gen/syncer/control/v1/control.ts';
import { renderSentence, renderText } from '../../../proto/status/health.ts';
import type { Translate } from '../../../proto/text/translate.ts';
import type { Notification, Alert } from './alerts.ts';
import type { WebhookFormat } from '../../model/webhook-format.ts';

/** The sender, its language, and its proof of identity. */
export interface Sender {
  readonly cluster: string;
  readonly node: string;
  readonly version: string;
  readonly t: Translate;
  readonly secret: string | undefined;
  /** What has happened so far, as parts of a sentence. May be empty. */
  readonly incident: (alert: Alert) => readonly Text[];
}

export interface Message {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/**
 * Chat tools cut long messages, or refuse them. WeCom allows 2,048 bytes, in which title and last lines must fit, too.
 * A Chinese character has three.
 */
const longestBytes = 1_600;
const maxAlerts = 10;
/** An alert that is not repeated ends by itself, as Prometheus' own do. */
const alertTtlMs = 10 * 60_000;

/** Returns the format for an address, by the host or path of well-known services. */
export function formatOf(url: string): WebhookFormat {
  const { hostname, pathname, searchParams } = new URL(url);
  const ends = (...hosts: string[]): boolean =>
    hosts.some((host) => hostname === host || hostname.endsWith(`.${host}`));
  if (ends('slack.com', 'slack-gov.com')) return 'slack';
  if (ends('webhook.office.com', 'outlook.office.com', 'outlook.office365.com')) return 'teams';
  if (ends('logic.azure.com', 'logic.azure.cn', 'logic.azure.us', 'powerplatform.com'))
    return 'teams';
  if (ends('feishu.cn', 'larksuite.com', 'larkoffice.com')) return 'feishu';
  if (ends('dingtalk.com', 'dingtalk.io')) return 'dingtalk';
  if (ends('qyapi.weixin.qq.com')) return 'wecom';
  // Private installations and reverse proxies keep the path.
  if (pathname.includes('/open-apis/bot/v2/hook/')) return 'feishu';
  if (pathname.endsWith('/robot/send') && searchParams.has('access_token')) return 'dingtalk';
  if (pathname.endsWith('/cgi-bin/webhook/send')) return 'wecom';
  return pathname.endsWith('/api/v2/alerts') ? 'alertmanager' : 'json';
}

/** Returns the request that sends `notification`. */
export function buildMessage(
  form: WebhookFormat,
  url: string,
  notification: Notification,
  sender: Sender,
  nowMs: number,
): Message {
  const send = (content: unknown, headers: Message['headers'] = {}, to = url): Message => ({
    url: to,
    headers: { 'content-type': 'application/json; charset=utf-8', ...headers },
    body: JSON.stringify(content),
  });
  // A late message describes its own time. Only the signature has to be fresh.
  const { atMs = nowMs } = notification;
  const text = formatAsText(notification, sender, atMs);
  const title = titleOf(sender, atMs);
  const seconds = Math.floor(nowMs / 1000);
  switch (form) {
    case 'json': {
      const message = send(formatAsJson(notification, sender, atMs));
      if (sender.secret === undefined) return message;
      const signature = hmac(sender.secret, `${seconds}.${message.body}`, 'hex');
      const headers = { ...message.headers, 'x-syncer-signature': `t=${seconds},v1=${signature}` };
      return { ...message, headers };
    }
    case 'alertmanager':
      return send(formatAsAlerts(notification, sender, nowMs));
    case 'slack':
      // Slack reads <…> as links and mentions, Mattermost also a bare @channel.
      return send({ mrkdwn: false, text: withoutMentions(escapeEntities(`${title}\n${text}`)) });
    case 'teams':
      return send({ type: 'message', attachments: [card(title, text)] });
    case 'feishu': {
      const content = [[{ tag: 'text', text }]];
      const signed =
        sender.secret === undefined
          ? {}
          : { timestamp: `${seconds}`, sign: hmac(`${seconds}\n${sender.secret}`, '', 'base64') };
      return send({
        ...signed,
        msg_type: 'post',
        content: { post: { en_us: { title, content }, zh_cn: { title, content } } },
      });
    }
    case 'dingtalk': {
      const to = new URL(url);
      if (sender.secret !== undefined) {
        to.searchParams.set('timestamp', `${nowMs}`);
        const sign = hmac(sender.secret, `${nowMs}\n${sender.secret}`, 'base64');
        to.searchParams.set('sign', sign);
      }
      const content = withoutMentions(`${title}\n${text}`);
      return send({ msgtype: 'text', text: { content }, at: { isAtAll: false } }, {}, to.href);
    }
    case 'wecom':
      return send({ msgtype: 'text', text: { content: withoutMentions(`${title}\n${text}`) } });
  }
}

/** With the time and its zone: a container has another one than the reader of its messages. */
function titleOf({ t, cluster, node }: Sender, nowMs: number): string {
  return oneLine(t('notify.title', { cluster, node, at: nowMs }));
}

function formatAsText(
  { begun, over, standing }: Notification,
  sender: Sender,
  nowMs: number,
): string {
  const { t } = sender;
  const told = [
    ...begun.map((alert) =>
      t('notify.begun', {
        text: oneLine(renderText(alert.text, t, nowMs)),
        remedy: oneLine(renderText(alert.remedy, t, nowMs)),
      }),
    ),
    ...over.map((alert) =>
      // For something that is over, only the outcome matters.
      t('notify.over', {
        text: oneLine(incidentOf(alert, sender, nowMs) ?? renderText(alert.text, t, nowMs)),
      }),
    ),
  ];
  const lines = told.slice(0, maxAlerts);
  while (lines.length > 1 && Buffer.byteLength(lines.join('\n')) > longestBytes) lines.pop();
  const unsaid = told.length - lines.length;
  const rest = [
    ...(unsaid > 0 ? [t('notify.more', { count: unsaid })] : []),
    ...(standing.length > begun.length
      ? [t('notify.standing', { count: standing.length - begun.length })]
      : []),
    ...(standing.length === 0 ? [t('notify.all-over')] : []),
  ];
  return [cut(lines.join('\n')), ...rest].join('\n');
}

/** Cuts a text that is too long by itself, between two characters. */
function cut(text: string): string {
  return Buffer.from(text)
    .subarray(0, longestBytes)
    .toString()
    .replace(/\uFFFD$/, '');
}

function incidentOf(alert: Alert, sender: Sender, nowMs: number): string | undefined {
  const parts = sender.incident(alert);
  return parts.length === 0 ? undefined : renderSentence(parts, sender.t, nowMs);
}

function formatAsJson(
  { begun, over, standing }: Notification,
  sender: Sender,
  nowMs: number,
): unknown {
  const plain = (alert: Alert) => ({
    code: alert.code,
    severity: alert.severity,
    subject: alert.subject,
    sinceMs: alert.sinceMs,
    text: renderText(alert.text, sender.t, nowMs),
    remedy: renderText(alert.remedy, sender.t, nowMs),
    incident: incidentOf(alert, sender, nowMs),
  });
  return {
    version: 1,
    timeMs: nowMs,
    cluster: sender.cluster,
    node: sender.node,
    syncer: sender.version,
    begun: begun.map(plain),
    over: over.map(plain),
    standing: standing.map(plain),
  };
}

function formatAsAlerts(notification: Notification, sender: Sender, nowMs: number): unknown {
  const { over, standing, atMs = nowMs } = notification;
  const alertmanagerAlert = (alert: Alert, endsMs: number) => ({
    labels: {
      alertname: 'Syncer',
      code: alert.code,
      severity: alert.severity === 'error' ? 'critical' : 'warning',
      cluster: sender.cluster,
      ...(alert.subject === '' ? {} : { subject: alert.subject }),
    },
    annotations: {
      summary: renderText(alert.text, sender.t, atMs),
      description: renderText(alert.remedy, sender.t, atMs),
    },
    // Without a beginning, Alertmanager uses the end, which is in the future. It keeps the earliest one of an alert.
    startsAt: new Date(alert.sinceMs ?? atMs).toISOString(),
    endsAt: new Date(endsMs).toISOString(),
  });
  return [
    ...standing.map((alert) => alertmanagerAlert(alert, nowMs + alertTtlMs)),
    ...over.map((alert) => alertmanagerAlert(alert, nowMs)),
  ];
}

/** An adaptive card of text runs, in which Markdown has no effect. */
function card(title: string, text: string): unknown {
  const run = (content: string, weight: string) => ({
    type: 'RichTextBlock',
    inlines: [{ type: 'TextRun', text: content, weight }],
  });
  const lines = text.split('\n').map((line) => run(line, 'Default'));
  return {
    contentType: 'application/vnd.microsoft.card.adaptive',
    content: {
      $schema: 'http://adaptivecards.io/schemas/adaptive-card.json',
      type: 'AdaptiveCard',
      version: '1.4',
      body: [run(title, 'Bolder'), ...lines],
    },
  };
}

function hmac(key: string, text: string, encoding: 'hex' | 'base64'): string {
  return createHmac('sha256', key).update(text).digest(encoding);
}

function escapeEntities(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

/** A word joiner behind the @ is invisible, and makes it no mention. */
function withoutMentions(text: string): string {
  return text.replaceAll('@', '@\u2060');
}

/** A line end in a name must not begin a line that looks like ours. */
export function oneLine(text: string): string {
  return text.replaceAll(/[\p{Cc}\p{Zl}\p{Zp}]+/gu, ' ').trim();
}
