// Where the system service keeps its files. The installers (build/package/linux, build/package/windows) use the same paths.

import path from 'node:path';

export type Environment = Readonly<Record<string, string | undefined>>;

export interface ServicePaths {
  readonly dataDirectory: string;
  readonly configFile: string;
  /** Whoever may read this directory may use the control API as an administrator. */
  readonly operatorDirectory: string;
}

/** Returns `undefined` on systems for which no installer registers a service. */
export function servicePaths(
  platform: NodeJS.Platform = process.platform,
  environment: Environment = process.env,
): ServicePaths | undefined {
  if (platform === 'linux') {
    return {
      dataDirectory: '/var/lib/syncer',
      configFile: '/etc/syncer/syncer.yaml',
      operatorDirectory: '/run/syncer',
    };
  }
  if (platform !== 'win32') return undefined;
  const dataDirectory = path.win32.join(environment.ProgramData ?? 'C:\\ProgramData', 'syncer');
  return {
    dataDirectory,
    configFile: path.win32.join(dataDirectory, 'syncer.yaml'),
    operatorDirectory: path.win32.join(dataDirectory, 'operators'),
  };
}

/** Returns the one spelling of a path that all its spellings share. Windows ignores case. */
export function canonicalPath(file: string, platform: NodeJS.Platform = process.platform): string {
  return platform === 'win32' ? path.win32.resolve(file).toLowerCase() : path.resolve(file);
}

export function isServiceDirectory(
  dataDirectory: string,
  platform: NodeJS.Platform = process.platform,
  environment: Environment = process.env,
): boolean {
  const own = servicePaths(platform, environment)?.dataDirectory;
  return (
    own !== undefined && canonicalPath(own, platform) === canonicalPath(dataDirectory, platform)
  );
}
