// The steps of a release, for the workflows and by hand: node build/release/run.ts --help

import { existsSync } from 'node:fs';
import { copyFile, mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { errorMessage } from '../../proto/error-message.ts';
import { variable } from '../package/environment.ts';
import { imagePackagesIn } from '../package/headless/image.ts';
import { readManifest } from '../package/manifest.ts';
import { nodePins } from '../package/node-pins.ts';
import { report } from '../package/verify/findings.ts';
import { assemble, chartName, releaseFiles, sbomName } from './assemble.ts';
import { releaseNotes, withAbsoluteLinks } from './notes.ts';
import { compareWithOfficialNode } from './official-node.ts';
import { createSbom } from './sbom.ts';

const usage = `Runs one step of a release. npm run package builds the packages (docs/reference/releasing.md).

node build/release/run.ts STEP [OPTION]…

  notes TAG     refuses a tag that differs from the version, and prints its notes from CHANGELOG.md
  node          compares the pinned checksums of Node with its official SHASUMS256.txt
  sbom          writes the software bill of materials, after npm run build
  collect       copies the files that belong to a release from the packages to the release folder
  install       installs, starts and removes each package in the release folder
  assemble      checks that the release folder is complete, and adds latest*.yml and SHA256SUMS

  --packages FOLDER   the output of npm run package (dist/package)
  --release FOLDER    the release folder (dist/release)
  --links URL         notes: the address that relative links start from
  --disposable        install: confirms that this machine may be changed; needed for deb, run, exe and the image
  --help              this text

Example: node build/release/run.ts notes v1.2.3
`;

const options = {
  packages: { type: 'string', default: 'dist/package' },
  release: { type: 'string', default: 'dist/release' },
  links: { type: 'string' },
  disposable: { type: 'boolean', default: false },
  help: { type: 'boolean', short: 'h', default: false },
} as const;

const root = fileURLToPath(new URL('../..', import.meta.url));
const { version } = await readManifest(root);
const { values, positionals } = readArguments();
const packages = path.resolve(root, values.packages);
const release = path.resolve(root, values.release);

const steps: Readonly<Record<string, (argument?: string) => Promise<void>>> = {
  async notes(tag = fail(`notes needs the tag, such as v${version}`, 64)) {
    const changelog = await readFile(path.join(root, 'CHANGELOG.md'), 'utf8');
    const notes = releaseNotes(tag, version, changelog);
    process.stdout.write(
      values.links === undefined ? notes : withAbsoluteLinks(notes, values.links),
    );
  },
  async node() {
    const site = variable(process.env, 'NODEJS_ORG_MIRROR') ?? 'https://nodejs.org/dist';
    report(await compareWithOfficialNode(nodePins, site));
  },
  async sbom() {
    const imagePackages = imagePackagesIn(packages);
    const hasImage = existsSync(imagePackages);
    if (!hasImage) console.error('No image was built, so its Debian packages are not listed.');
    const bundles = path.join(root, 'dist');
    const sbom = await createSbom({ root, bundles, ...(hasImage ? { imagePackages } : {}) });
    const file = path.join(packages, sbomName(version));
    await mkdir(packages, { recursive: true });
    await writeFile(file, `${JSON.stringify(sbom, undefined, 2)}\n`);
    console.log(`${file}: ${sbom.components.length} components`);
  },
  async collect() {
    await mkdir(release, { recursive: true });
    for (const file of await filesIn(packages, releaseFiles(version))) {
      await copyFile(file, path.join(release, path.basename(file)));
      console.log(path.basename(file));
    }
  },
  async install() {
    // Loaded only here, because Playwright takes seconds.
    const { installAndStart } = await import('./install/install.ts');
    const others = [chartName(version), sbomName(version)];
    const installable = releaseFiles(version).filter((name) => !others.includes(name));
    for (const file of await filesIn(release, installable)) {
      console.log(path.basename(file));
      report(await installAndStart(file, version, values.disposable));
    }
  },
  async assemble() {
    console.log((await assemble(release, version)).join('\n'));
  },
};

const [name = '', argument] = positionals;
if (values.help) console.log(usage);
else {
  const step = Object.hasOwn(steps, name) ? steps[name] : undefined;
  if (step === undefined) fail(`There is no step '${name}'.\n\n${usage}`, 64);
  await step(argument).catch((error: unknown) => fail(error, 1));
}

/** Returns those of `wanted` that are in `folder`. Throws if there is none. */
async function filesIn(folder: string, wanted: readonly string[]): Promise<readonly string[]> {
  const present = existsSync(folder) ? await readdir(folder) : [];
  const names = wanted.filter((file) => present.includes(file));
  if (names.length === 0) throw new Error(`${folder} has no package of version ${version}`);
  return names.map((file) => path.join(folder, file));
}

function readArguments(): ReturnType<
  typeof parseArgs<{ options: typeof options; allowPositionals: true }>
> {
  try {
    return parseArgs({ options, allowPositionals: true });
  } catch (error) {
    return fail(error, 64);
  }
}

function fail(reason: unknown, code: number): never {
  console.error(errorMessage(reason));
  process.exit(code);
}
