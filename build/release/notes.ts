// Checks the tag of a release, and takes the release notes from the changelog.

/** Returns the notes of `version`. Throws if `tag` is not its tag, or if the changelog is not ready for it. */
export function releaseNotes(tag: string, version: string, changelog: string): string {
  if (tag !== `v${version}`) {
    throw new Error(
      `the tag is ${tag}, but package.json has version ${version}. Tag v${version}, or change the version first`,
    );
  }
  const sections = changelog.replaceAll('\r\n', '\n').split(/^## /m).slice(1);
  const sectionOf = (name: string): string | undefined =>
    sections.find((text) => text.split(/\s/, 1)[0] === name);
  // A prerelease without notes of its own has those of the version to come, which is still unreleased.
  const final = version.replace(/-.*/, '');
  const section = sectionOf(version) ?? sectionOf(final) ?? '';
  const [heading = '', ...lines] = section.split('\n');
  const notes = lines.join('\n').trim();
  if (notes === '') throw new Error(`CHANGELOG.md has no notes below "## ${version}". Write them`);
  if (version === final && /unreleased/i.test(heading)) {
    throw new Error(`CHANGELOG.md says "## ${heading}". Replace "unreleased" with the date`);
  }
  return `${notes}\n`;
}

/** Makes the links to files of the repository absolute, because a release page is not beside them. */
export function withAbsoluteLinks(notes: string, base: string): string {
  return notes.replaceAll(/\]\((?![a-z]+:|#)/g, () => `](${base}/`);
}
