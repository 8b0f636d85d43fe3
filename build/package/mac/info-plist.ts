// The texts of Info.plist that people read, in both languages.

import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { createTranslator, type Locale } from '../../../proto/text/translate.ts';

/** The language folders, named as Electron's own. */
const folders: Readonly<Record<Locale, string>> = { en: 'en.lproj', 'zh-CN': 'zh_CN.lproj' };

/** Without a usage description, macOS 15 may block the local network and show no prompt. */
export function infoPlistTexts(locale: Locale): Readonly<Record<string, string>> {
  return { NSLocalNetworkUsageDescription: createTranslator(locale)('package.local-network') };
}

/** Writes an InfoPlist.strings for each language below `resources`. */
export async function writeInfoPlistStrings(resources: string): Promise<void> {
  for (const [locale, folder] of Object.entries(folders)) {
    const lines = Object.entries(infoPlistTexts(locale as Locale)).map(
      ([key, text]) => `${JSON.stringify(key)} = ${JSON.stringify(text)};\n`,
    );
    await mkdir(path.join(resources, folder), { recursive: true });
    await writeFile(path.join(resources, folder, 'InfoPlist.strings'), lines.join(''));
  }
}
