// A root has signed the name of its site, so a new name needs a new key. The old key admits it as its successor, and the
// new key expels the old ones. Other members learn both from the proof that the site shows after its restart (proof.ts).

import type { Roster } from './roster.ts';
import type { SiteKey } from './site-key.ts';
import {
  admission,
  consentText,
  signStatement,
  successionText,
  type SignedText,
} from './statement.ts';

export function renameStatements(
  roster: Roster,
  keys: { readonly old: SiteKey; readonly next: SiteKey },
  about: { readonly site: string; readonly node: string; readonly atMs: number },
): readonly SignedText[] {
  const { old, next } = keys;
  const admitted = admission(old, {
    ...about,
    root: next.root,
    consent: next.sign(consentText(about.site)),
    succession: next.sign(successionText(old.id)),
    isRename: true,
    knowsLimits: true,
  });
  const expulsions = roster.rootIds
    .filter((root) => roster.siteOf(root) === roster.siteOf(old.id))
    .map((root) =>
      signStatement<'expel'>(next, {
        kind: 'expel',
        atMs: about.atMs,
        root,
        removesCopies: false,
        known: [...roster.signedBy(root), admitted.id],
      }),
    );
  return [admitted, ...expulsions].map(({ signed }) => signed);
}
