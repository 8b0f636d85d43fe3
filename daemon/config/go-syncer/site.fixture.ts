// A machine with the working directory of a Go syncer, on which configurations are loaded.

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { createTranslator } from '../../../proto/text/translate.ts';
import { temporaryDirectory, writeGoSyncerData } from '../../store/go-syncer/directory.fixture.ts';
import type { ConfigInput } from '../input.ts';
import { loadConfig } from '../load.ts';
import { describeProblem } from '../problems.ts';
import { knownName, rememberName } from '../site-name.ts';
import { goSyncerMachine } from './find.ts';
import { takeOverGoSyncer } from './record.ts';

const translate = createTranslator('en');

type Flags = Readonly<Record<string, string>>;

/** `data` is the directory of the Go syncer's etcd, whose node is `north-1`. */
export function goSite(data: string | undefined, hostname = 'north-1') {
  const [home, stateRoot] = [temporaryDirectory(), temporaryDirectory()];
  const files = data === undefined ? undefined : writeGoSyncerData(path.join(home, data));
  const environment: Record<string, string> = {};
  const input = (flags: Flags, workingDirectory = home): ConfigInput => ({
    flags,
    environment,
    readFile: (file) => readFileSync(path.resolve(workingDirectory, file), 'utf8'),
    machine: {
      hostname,
      stateRoot,
      knownName,
      keptSettings: (dataDir) => path.join(dataDir, 'settings.yaml'),
      goSyncer: goSyncerMachine(workingDirectory),
    },
  });
  const load = (flags: Flags = {}, workingDirectory = home) => {
    const loaded = loadConfig(input(flags, workingDirectory));
    return {
      ...loaded,
      notices: loaded.notices.map(({ key, parameters }) => translate(key, parameters)),
      problems: loaded.problems.map((problem) => describeProblem(problem, translate).text),
    };
  };
  /** Stores what a daemon stores when it starts. */
  const start = (flags: Flags = {}) => {
    const { config, problems } = load(flags);
    if (config === undefined) throw new Error(problems.join(' '));
    mkdirSync(config.dataDir, { recursive: true });
    takeOverGoSyncer(config);
    rememberName(config.dataDir, config.clusterName);
    return config;
  };
  const write = (file: string, text: string): string => {
    mkdirSync(path.dirname(path.join(home, file)), { recursive: true });
    writeFileSync(path.join(home, file), text);
    return file;
  };
  return { home, files, environment, input, load, start, write };
}
