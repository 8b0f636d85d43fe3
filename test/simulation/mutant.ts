// A program that plays the stories of a default run with one mutation, which is applied as its file is loaded. It prints
// the violations of the first story that shows the expected one, and nothing if none does.

import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { mutations, type Mutation } from './mutations.ts';

/** The default of `TEST_SEEDS`. */
const seeds = 15;

function apply({ file, text, replacement }: Mutation): void {
  const target = new URL(`../../${file}`, import.meta.url);
  const parts = readFileSync(target, 'utf8').replaceAll('\r\n', '\n').split(text);
  if (parts.length !== 2) throw new Error(`${file} has ${parts.length - 1} times: ${text}`);
  const source = parts.join(replacement);
  registerHooks({
    load: (url, context, next) =>
      url === target.href ? { ...next(url, context), source } : next(url, context),
  });
}

async function playSites({ violation }: Mutation): Promise<string> {
  const { generateStory } = await import('./story.ts');
  const { World } = await import('./world.ts');
  for (let seed = 1; seed <= seeds; seed++) {
    const violations = (await new World(generateStory(seed)).live()).violations.join('\n');
    if (violation.test(violations)) return `seed ${seed}: ${violations}`;
  }
  return '';
}

async function playReplicas(): Promise<string> {
  await import('../../build/property-seed.ts');
  const { playStories } = await import('../cluster/model/stories.ts');
  try {
    await playStories({ numRuns: seeds, endOnFailure: true });
    return '';
  } catch (error) {
    return String((error as Error).cause);
  }
}

const mutation = mutations[process.argv[2] ?? ''];
if (mutation === undefined) throw new Error(`no such mutation: ${process.argv[2]}`);
apply(mutation);
console.log(await (mutation.stories === 'sites' ? playSites(mutation) : playReplicas()));
