// Debian packages of any processor, unpacked into a folder: apt with a state of its own, so that nothing on
// this machine changes.

import { execFileSync } from 'node:child_process';
import { cp, mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';

/** What a container never opens. Copyrights stay. */
const unused =
  /^usr\/share\/(?!doc$|doc\/[^/]+$|doc\/[^/]+\/copyright$)|^etc\/(?:init\.d|default)|^usr\/lib\/systemd|^lib\/systemd/;

/** Where an image without dpkg describes its packages. Vulnerability scanners and the SBOM read it. */
export const controlFiles = 'var/lib/dpkg/status.d';

/** Unpacks `names`, in the versions of this machine's Debian, into `folder`. */
export async function unpackDebianPackages(
  names: readonly string[],
  architecture: string,
  folder: string,
): Promise<void> {
  const apt = `${folder}.apt`;
  const unpacked = `${folder}.unpacked`;
  for (const place of ['state/lists/partial', 'cache/archives/partial', 'packages']) {
    await mkdir(path.join(apt, place), { recursive: true });
  }
  await writeFile(path.join(apt, 'status'), '');
  const settings = {
    'APT::Architecture': architecture,
    'APT::Architectures': architecture,
    'APT::Sandbox::User': 'root',
    'Dir::State': `${apt}/state`,
    'Dir::State::status': `${apt}/status`,
    'Dir::Cache': `${apt}/cache`,
  };
  const options = Object.entries(settings).flatMap(([name, value]) => ['-o', `${name}=${value}`]);
  const inPackages = { cwd: path.join(apt, 'packages'), stdio: 'inherit' } as const;
  execFileSync('apt-get', [...options, '-qq', 'update'], inPackages);
  execFileSync('apt-get', [...options, '-qq', 'download', ...names], inPackages);
  await mkdir(path.join(unpacked, controlFiles), { recursive: true });
  for (const file of await readdir(inPackages.cwd)) {
    const deb = path.join(inPackages.cwd, file);
    execFileSync('dpkg-deb', ['-x', deb, unpacked]);
    const [name = ''] = file.split('_');
    await writeFile(path.join(unpacked, controlFiles, name), execFileSync('dpkg-deb', ['-f', deb]));
  }
  const isWanted = (file: string): boolean => !unused.test(path.relative(unpacked, file));
  await cp(unpacked, folder, { recursive: true, verbatimSymlinks: true, filter: isWanted });
  await rm(apt, { recursive: true });
  await rm(unpacked, { recursive: true });
}
