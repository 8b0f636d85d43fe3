// The commands that no scenario runs, by page and reason. Each entry is the beginning of one line.

export const notRun: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  'start/install.md': {
    'They replace node_modules or install globally. ../install tests a checkout and the package.': [
      'npm ci && npm run desktop',
      'npm ci && npm run demo',
      'npm ci && npm pack',
      'npm install -g',
    ],
    'It downloads Electron. The Installers workflow runs it.': ['npm run installer'],
    'They take minutes, and need systemd. ../systemd/server-file.test.ts runs them.': [
      'npm run package -- --form server',
      'sudo sh servicecenter-syncer-server',
    ],
    'They need Podman and a built image. The release workflow starts the image.': [
      'podman load',
      'podman run',
    ],
    '../kubernetes/chart.test.ts runs it.': ['helm install'],
  },
  'guides/change-registry.md': {
    'They are for Spring Cloud applications. ../move/spring-cloud.test.ts runs them.': [
      'sleep',
      'curl',
      'sleep',
    ],
  },
  'guides/high-availability.md': {
    'It needs a built package, and three machines with ssh and systemd.': [
      'syncer replicas upgrade',
    ],
  },
  'guides/several-machines.md': {
    'They need a server file, and the installed service. test/fleet and test/interop/systemd run them.':
      [
        'syncer upgrade key',
        'syncer setup --upgrade-key',
        'syncer upgrade sign',
        'syncer upgrade NEW.run',
      ],
    'They need a passphrase, and a lost machine. test/fleet/recovery.test.ts runs them.': [
      'syncer upgrade key ops.key --recovery',
      'syncer setup --recover',
    ],
  },
  'guides/upgrade-and-backup.md': {
    'They need systemd, and the installed service with its folders.': [
      'sh NEW.run',
      'syncer status',
      'systemctl stop',
      'install -m',
      'tar czf',
      'tar xzf',
      'syncer setup',
      'syncer status',
      'syncer accept',
      'systemctl start',
    ],
  },
  'guides/pause-or-remove.md': {
    'It needs systemd, and the installed service.': ['syncer system-service start'],
    'They need a manager, and a new machine. test/fleet/machines.test.ts runs them.': [
      'syncer sites remove',
      'syncer sites replace',
    ],
  },
};
