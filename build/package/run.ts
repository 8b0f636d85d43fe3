// Makes packages out of the bundles, and checks each: npm run package -- --help

import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { errorMessage } from '../../proto/error-message.ts';
import { findEtcd } from '../etcd/build.ts';
import { variable } from './environment.ts';
import { readManifest } from './manifest.ts';
import { step } from './progress.ts';
import {
  formsOf,
  headlessForms,
  serverTarget,
  targetName,
  targets,
  thisMachine,
  type PackageTarget,
} from './target.ts';
import { checkMachine } from './tools.ts';
import { unpackedFolder } from './unpacked.ts';
import { writeUpdateInfo } from './update-info.ts';
import { report } from './verify/findings.ts';

const usage = `Makes packages of this checkout, and checks each after it was made.

npm run package -- [OPTION]…

  --form FORM        ${Object.entries(formsOf)
    .map(([platform, forms]) => `${platform}: ${forms.join(', ')}`)
    .join('\n                     ')}
                     without a desktop: ${headlessForms.join(', ')}
                     can be given more than once; without, every form of the system but server and image
  --dir              the same as --form dir: the folder behind all other forms
  --platform NAME    linux, darwin or win32; without, this machine's, or linux for --form server
  --processor NAME   x64 or arm64; without, this machine's, or x64 for --form server on another system
  --output FOLDER    where the packages are put (dist/package)
  --electron FOLDER  an unpacked Electron; without, it is downloaded
  --bundles FOLDER   bundles that are built already; without, they are built first
  --quick            hardly compressed
  --require-etcd     fails if etcd cannot be built; without, the packages then lack it
  --no-verify        without the check
  --help             this text

Example: npm run package -- --form deb
`;

const options = {
  dir: { type: 'boolean', default: false },
  form: { type: 'string', multiple: true, default: [] as string[] },
  platform: { type: 'string' },
  processor: { type: 'string' },
  bundles: { type: 'string' },
  output: { type: 'string', default: 'dist/package' },
  electron: { type: 'string' },
  quick: { type: 'boolean', default: false },
  'require-etcd': { type: 'boolean', default: false },
  verify: { type: 'boolean', default: true },
  help: { type: 'boolean', short: 'h', default: false },
} as const;

const root = fileURLToPath(new URL('../..', import.meta.url));
const values = readOptions();
if (values.help) {
  console.log(usage);
  process.exit(0);
}

const forms = values.dir ? ['dir'] : values.form;
// The processor of a Mac says nothing about that of the servers.
const target =
  forms.includes('server') && process.platform !== 'linux'
    ? targetNamed(values.platform ?? 'linux', values.processor ?? 'x64')
    : targetNamed(values.platform, values.processor);
const headless = target.platform === 'linux' ? headlessForms : [];
const known: readonly string[] = [...formsOf[target.platform], ...headless];
for (const form of forms) {
  if (!known.includes(form)) {
    fail(`--form ${form} does not exist for ${target.platform}; choose from ${known.join(', ')}`);
  }
}
const onRequest = ['server', 'image'];
const wanted = forms.length > 0 ? forms : known.filter((form) => !onRequest.includes(form));
try {
  checkMachine(target, wanted, process.env);
} catch (error) {
  fail(messageOf(error));
}
const noEtcd = await step('Providing etcd', whyNoEtcd);
if (noEtcd !== undefined && values['require-etcd']) fail(noEtcd, 1);
if (values.bundles === undefined) {
  // Without a desktop, the daemon and the page are enough.
  const script = desktopForms().length > 0 ? 'build' : 'prepack';
  const { status } = await step('Building the bundles', () =>
    spawnSync(`npm run ${script}`, { cwd: root, shell: true, stdio: 'inherit' }),
  );
  if (status !== 0) fail('the bundles could not be built', 1);
}
const { makeHeadless } = await import('./headless/make.ts');
const { verifyForms, verifyPackage } = await import('./verify/verify.ts');
const output = path.resolve(root, values.output);
const { version } = await readManifest(root);
const common = {
  root,
  bundles: path.resolve(root, values.bundles ?? 'dist'),
  output,
  target,
  quick: values.quick,
  environment: process.env,
  withoutEtcd: noEtcd !== undefined,
};
const made = await makeAll().catch((error: unknown) => fail(messageOf(error), 1));

if (values.verify) {
  const input = { ...common, folder: unpackedFolder(output, target), version };
  report([
    ...(desktopForms().length > 0 ? await verifyPackage(input) : []),
    ...(await verifyForms(made, input)),
  ]);
}
if (noEtcd !== undefined) {
  console.error(
    `\nThese packages have no etcd. Only a site with three syncers needs one, and it can use an etcd that is installed on its machines.\nTo include it: ${noEtcd}.\n`,
  );
}
for (const file of made) console.log(path.relative(root, file));

async function whyNoEtcd(): Promise<string | undefined> {
  // The image has both processors.
  const all = wanted.includes('image')
    ? targets.filter((one) => one.platform === 'linux')
    : [target, ...(desktopForms().length > 0 ? [serverTarget] : [])];
  try {
    for (const one of all) await findEtcd(one, process.env);
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

function desktopForms(): readonly string[] {
  return wanted.filter((form) => formsOf[target.platform].includes(form));
}

async function makeAll(): Promise<readonly string[]> {
  const withoutDesktop = headless.filter((form) => wanted.includes(form));
  const files: string[] = [];
  for (const form of withoutDesktop) {
    files.push(
      ...(await step(`Packing ${form}`, () => makeHeadless({ ...common, version, forms: [form] }))),
    );
  }
  if (desktopForms().length === 0) return files;
  // Loaded now and not before: electron-builder takes seconds.
  const { makePackages } = await import('./make.ts');
  const electronFolder = values.electron ?? variable(process.env, 'ELECTRON_OVERRIDE_DIST_PATH');
  const desktop = await step(`Packing ${desktopForms().join(', ')}`, () =>
    makePackages({ ...common, forms: desktopForms(), electronFolder }),
  );
  return [...(await writeUpdateInfo(output, version)), ...files, ...desktop];
}

function readOptions(): ReturnType<typeof parseArgs<{ options: typeof options }>>['values'] {
  try {
    return parseArgs({ options, allowNegative: true }).values;
  } catch (error) {
    return fail(`${messageOf(error)}\n\n${usage}`);
  }
}

function targetNamed(platform: string | undefined, processor: string | undefined): PackageTarget {
  const own = thisMachine();
  const wish = { platform: platform ?? own.platform, processor: processor ?? own.processor };
  const found = targets.find(
    (one) => one.platform === wish.platform && one.processor === wish.processor,
  );
  if (found !== undefined) return found;
  const hint =
    wish.platform === 'win32' ? '. Windows on ARM runs the package of --processor x64' : '';
  return fail(
    `no packages are made for ${wish.platform}-${wish.processor}, only for ${targets.map(targetName).join(', ')}${hint}`,
  );
}

function messageOf(error: unknown): string {
  return errorMessage(error);
}

function fail(message: string, code = 64): never {
  console.error(message);
  process.exit(code);
}
