// The sign-in page, for browsers without a session. It is plain HTML without scripts, because all other
// files need a session.

import { createHash } from 'node:crypto';
import type { Role } from '../../../proto/control/roles.ts';
import { describeError, type SyncerError } from '../../../proto/errors.ts';
import type { Translate } from '../../../proto/text/translate.ts';

const style = `
:root{color-scheme:light dark;--line:light-dark(#c9ced6,#454b55);--accent:light-dark(#1f5fbf,#7fb0ff)}
body{display:grid;min-height:90vh;margin:0;padding:16px;place-items:center;font:15px/1.5 system-ui,sans-serif}
main{width:min(100%,380px)}
h1{margin:0 0 16px;font-size:20px}
p{margin:8px 0;overflow-wrap:anywhere}
form,details{margin:16px 0}
summary{cursor:pointer}
input,button,.main{box-sizing:border-box;width:100%;min-height:40px;padding:8px 12px;border:1px solid var(--line);border-radius:6px;font:inherit}
button{margin-top:8px;cursor:pointer}
.main{display:block;border-color:var(--accent);background:var(--accent);color:light-dark(#fff,#10141a);text-align:center;text-decoration:none}
.problem{padding:8px 12px;border-left:3px solid light-dark(#b3261e,#ff8a80)}
`;

/** The content security policy of the sign-in page. Allows only its style and its form. */
export const signInPolicy = [
  "default-src 'none'",
  `style-src 'sha256-${createHash('sha256').update(style).digest('base64')}'`,
  "form-action 'self'",
  "base-uri 'none'",
  "frame-ancestors 'none'",
].join('; ');

export interface SignInPage {
  readonly t: Translate;
  readonly locale: string;
  /** Path of the page. Ends in `/`. */
  readonly base: string;
  /** URL of the sign-in provider. Undefined if none is configured. */
  readonly issuer: string | undefined;
  readonly error: SyncerError;
  /** Set if the person has signed in despite the error, with this role. */
  readonly role?: Role;
}

/** Returns the page as HTML. */
export function signInPage(page: SignInPage): string {
  const { t, locale, base, error, role } = page;
  const { text, remedy } = describeError(error, t);
  const actions =
    role === undefined
      ? waysToSignIn(page)
      : `<a class="main" href="${base}">${escaped(t('ui.sign-in.continue', { role }))}</a>`;
  return `<!doctype html><html lang="${locale}"><meta charset="utf-8">
<meta name="viewport" content="width=device-width,initial-scale=1"><title>ServiceCenter Syncer</title>
<style>${style}</style><main><h1>ServiceCenter Syncer</h1>
<p class="problem">${escaped(text)}</p><p>${escaped(remedy)}</p>
${actions}
</main></html>`;
}

function waysToSignIn({ t, base, issuer }: SignInPage): string {
  const form = `<form method="post" action="${base}sign-in">
<label>${escaped(t('ui.sign-in.token'))}<input name="token" type="password" autocomplete="current-password" required></label>
<button>${escaped(t('ui.sign-in.do'))}</button></form>`;
  if (issuer === undefined) return form;
  return `<a class="main" href="${base}sign-in">${escaped(t('ui.sign-in.with', { provider: new URL(issuer).host }))}</a>
<details><summary>${escaped(t('ui.sign-in.by-token'))}</summary>${form}</details>`;
}

const entities: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
};

function escaped(text: string): string {
  return text.replaceAll(/[&<>"]/g, (sign) => entities[sign] ?? sign);
}
