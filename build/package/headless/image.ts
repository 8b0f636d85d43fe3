// Builds an OCI container image for both processors without a container daemon. It contains the program and the few
// Debian packages that Node and SQLite need, but no shell.

import { createHash } from 'node:crypto';
import { execFileSync } from 'node:child_process';
import { chmod, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { fillResources } from '../stage.ts';
import { systemLibraries } from '../system-libraries.ts';
import type { PackageTarget } from '../target.ts';
import type { HeadlessInput } from './input.ts';
import { controlFiles, unpackDebianPackages } from './debian-packages.ts';
import { linkLoader } from './loader.ts';

/** The user id. Kubernetes needs a number to check that it is not root. */
const user = 10001;
const dataDirectory = '/var/lib/syncer';
export const application = '/usr/lib/servicecenter-syncer';
const metricsPort = 30193;
/** Loopback, because the container may share the network of its host. The chart widens it. */
export const metricsAddress = `127.0.0.1:${metricsPort}`;

interface Blob {
  readonly mediaType: string;
  readonly digest: string;
  readonly size: number;
}

/** Returns the folder with the control files of the image's Debian packages, after a build into `output`. */
export function imagePackagesIn(output: string): string {
  return path.join(output, 'stage/image/x64/system', controlFiles);
}

/** Returns the archive (`podman load -i FILE`, `skopeo copy oci-archive:FILE …`). */
export async function makeImage(input: HeadlessInput): Promise<string> {
  const { output, version } = input;
  const stage = path.join(output, 'stage/image');
  await rm(stage, { recursive: true, force: true });
  const layout = path.join(stage, 'layout');
  await mkdir(path.join(layout, 'blobs/sha256'), { recursive: true });
  const manifests: object[] = [];
  for (const processor of ['x64', 'arm64'] as const) {
    const target = { platform: 'linux', processor } as const;
    const manifest = await writeArchitecture(input, target, path.join(stage, processor), layout);
    const architecture = debianName(target);
    manifests.push({ ...manifest, platform: { architecture, os: 'linux' } });
  }
  const index = await writeBlob(layout, 'application/vnd.oci.image.index.v1+json', {
    schemaVersion: 2,
    mediaType: 'application/vnd.oci.image.index.v1+json',
    manifests,
  });
  const annotations = {
    'org.opencontainers.image.ref.name': version,
    'io.containerd.image.name': `docker.io/library/servicecenter-syncer:${version}`,
  };
  const top = { schemaVersion: 2, manifests: [{ ...index, annotations }] };
  await writeFile(path.join(layout, 'index.json'), JSON.stringify(top));
  await writeFile(path.join(layout, 'oci-layout'), '{"imageLayoutVersion":"1.0.0"}');
  const file = path.join(output, `servicecenter-syncer-${version}-oci.tar`);
  packFolder(layout, file, 0);
  return file;
}

function debianName({ processor }: PackageTarget): string {
  return processor === 'x64' ? 'amd64' : 'arm64';
}

async function writeArchitecture(
  input: HeadlessInput,
  target: PackageTarget,
  stage: string,
  layout: string,
): Promise<Blob> {
  const architecture = debianName(target);
  const system = path.join(stage, 'system');
  await unpackDebianPackages(systemLibraries, architecture, system);
  await linkLoader(system, target.processor);
  await writeSystemFiles(system);

  const program = path.join(stage, 'program');
  const resources = path.join(program, application);
  await fillResources({ ...input, stage, target }, resources);
  // The usual launcher is a shell script. The image has no shell, so Node runs this one.
  await rm(path.join(resources, 'bin'), { recursive: true });
  const command = path.join(program, 'usr/bin/syncer');
  await mkdir(path.dirname(command), { recursive: true });
  await writeFile(
    command,
    `#!${application}/node/node\nimport('${application}/daemon/index.js');\n`,
  );
  await chmod(command, 0o755);

  const own = path.join(stage, 'own');
  await mkdir(path.join(own, dataDirectory), { recursive: true, mode: 0o755 });
  await chmod(path.join(own, dataDirectory), 0o700);

  const level = input.quick ? 1 : 6;
  const layers = [
    await writeLayer(layout, system, 0, ['.'], level),
    await writeLayer(layout, program, 0, ['.'], level),
    // The data directory alone belongs to the user.
    await writeLayer(layout, own, user, [`.${dataDirectory}`], level),
  ];
  const config = await writeBlob(layout, 'application/vnd.oci.image.config.v1+json', {
    architecture,
    os: 'linux',
    config: imageConfig(input.version),
    rootfs: { type: 'layers', diff_ids: layers.map(({ content }) => content) },
  });
  return writeBlob(layout, 'application/vnd.oci.image.manifest.v1+json', {
    schemaVersion: 2,
    mediaType: 'application/vnd.oci.image.manifest.v1+json',
    config,
    layers: layers.map(({ blob }) => blob),
  });
}

/** What a runtime reads. `Healthcheck` is Docker's and Podman's; Kubernetes asks by its probes. */
export function imageConfig(version: string) {
  // Uses the configured port, and the loopback address instead of a wildcard.
  const place = `process.env.SYNCER_METRICS_ADDR.replace(/^(0[.]0[.]0[.]0|\\[::\\]|[*])?:/, '127.0.0.1:')`;
  const question = `fetch('http://' + ${place} + '/healthz').then((answer) => process.exit(answer.ok ? 0 : 1), () => process.exit(1))`;
  return {
    User: `${user}:${user}`,
    Env: [
      'PATH=/usr/bin',
      `HOME=${dataDirectory}`,
      // The volume is no place for code.
      'NODE_DISABLE_COMPILE_CACHE=1',
      `SYNCER_DATA_DIR=${dataDirectory}`,
      `SYNCER_METRICS_ADDR=${metricsAddress}`,
    ],
    Entrypoint: ['/usr/bin/syncer'],
    Cmd: ['daemon'],
    WorkingDir: dataDirectory,
    Volumes: { [dataDirectory]: {} },
    ExposedPorts: Object.fromEntries(
      ['30190/tcp', '30190/udp', '30191/tcp', '30192/tcp', `${metricsPort}/tcp`].map((one) => [
        one,
        {},
      ]),
    ),
    StopSignal: 'SIGTERM',
    Healthcheck: {
      Test: ['CMD', `${application}/node/node`, '-e', question],
      Interval: 30e9,
      Timeout: 5e9,
      StartPeriod: 30e9,
      Retries: 3,
    },
    Labels: {
      'org.opencontainers.image.title': 'servicecenter-syncer',
      'org.opencontainers.image.version': version,
      'org.opencontainers.image.licenses': 'Apache-2.0',
    },
  };
}

/** Writes the files that programs need to look up users and host names. */
async function writeSystemFiles(system: string): Promise<void> {
  const files = {
    'etc/passwd': `root:x:0:0:root:/:/usr/sbin/nologin\nsyncer:x:${user}:${user}:syncer:${dataDirectory}:/usr/sbin/nologin\n`,
    'etc/group': `root:x:0:\nsyncer:x:${user}:\n`,
    'etc/nsswitch.conf': 'passwd: files\ngroup: files\nhosts: files dns\n',
  };
  for (const [name, text] of Object.entries(files)) {
    await mkdir(path.dirname(path.join(system, name)), { recursive: true });
    await writeFile(path.join(system, name), text);
  }
  await mkdir(path.join(system, 'tmp'), { recursive: true });
  await chmod(path.join(system, 'tmp'), 0o1777);
}

/** Packs a folder reproducibly, without the owners and times of its files. */
export function packFolder(folder: string, file: string, owner: number, members = ['.']): void {
  const facts = [
    '--sort=name',
    '--mtime=@0',
    '--numeric-owner',
    `--owner=${owner}`,
    `--group=${owner}`,
    // The user has to read what root owns, even if it was made with a umask of 077.
    ...(owner === 0 ? ['--mode=a+rX'] : []),
  ];
  execFileSync('tar', ['-cf', file, ...facts, '-C', folder, ...members]);
}

async function writeLayer(
  layout: string,
  folder: string,
  owner: number,
  members: string[],
  level: number,
): Promise<{ readonly blob: Blob; readonly content: string }> {
  const file = `${folder}.tar`;
  packFolder(folder, file, owner, members);
  const archive = await readFile(file);
  await rm(file);
  const blob = await writeBlob(
    layout,
    'application/vnd.oci.image.layer.v1.tar+gzip',
    gzipSync(archive, { level }),
  );
  return { blob, content: digestOf(archive) };
}

async function writeBlob(layout: string, mediaType: string, content: object): Promise<Blob> {
  const bytes = Buffer.isBuffer(content) ? content : Buffer.from(JSON.stringify(content));
  const digest = digestOf(bytes);
  await writeFile(path.join(layout, 'blobs', digest.replace(':', '/')), bytes);
  return { mediaType, digest, size: bytes.length };
}

function digestOf(bytes: Buffer): string {
  return `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
}
