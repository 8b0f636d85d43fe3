// A driver for sites without a registry. They list their services in a YAML or JSON file, and find those of other sites
// in a second one.

import { resolve } from 'node:path';
import { assembleDriver, defineDriver } from '@servicecenter-syncer/driver-kit';
import { Files } from './files.ts';
import { createSink } from './sink.ts';
import { createSource } from './source.ts';

const kind = 'file';
const icon = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 48 48"><path fill="#3b82c4" d="M10 4h19l9 9v31H10z"/><path fill="#a9cdf0" d="M29 4v9h9z"/><path stroke="#fff" stroke-width="3" stroke-linecap="round" d="M17 22h14M17 29h14M17 36h8"/></svg>`;

export const driver = defineDriver({
  api: 1,
  kind,
  version: '1.0.0',
  title: { en: 'File of endpoints', 'zh-CN': '端点文件' },
  icon,
  options: {
    file: {
      type: 'text',
      required: true,
      about: {
        en: 'The YAML or JSON file with this site’s own services; it is only read',
        'zh-CN': '本站点自己服务的 YAML 或 JSON 文件；只读取',
      },
    },
    copies: {
      type: 'text',
      about: {
        en: 'The file in which the other sites’ services are written; beside the first one unless given',
        'zh-CN': '写入其他站点服务的文件；未给出时位于第一个文件旁边',
      },
    },
    everyMs: {
      type: 'number',
      default: 1_000,
      minimum: 20,
      about: {
        en: 'Longest time between two looks at the files, milliseconds; a change is seen earlier where the system tells of it',
        'zh-CN': '两次查看文件之间的最长时间（毫秒）；系统通知变更时会更早看到',
      },
    },
    ownersWaitMs: {
      type: 'number',
      default: 120_000,
      minimum: 0,
      about: {
        en: 'How long a file that was empty is not trusted after it is filled again, milliseconds',
        'zh-CN': '曾为空的文件重新填充后，在多长时间内不被信任（毫秒）',
      },
    },
  },
  errors: {
    missing: { en: 'the file is not there', 'zh-CN': '文件不存在' },
    unreadable: { en: 'the file cannot be read', 'zh-CN': '无法读取文件' },
    format: { en: 'the file does not say what it should', 'zh-CN': '文件内容不符合要求' },
  },
  create(options, environment) {
    const own = resolve(String(options.file));
    const copies = resolve(String(options.copies ?? `${own}.copies.json`));
    const files = new Files({ own, copies }, environment);
    const pollMinMs = Number(options.everyMs);
    const settings = { kind, pollMinMs, ownersWaitMs: Number(options.ownersWaitMs) };
    return assembleDriver(environment, settings, ({ informer }) => ({
      source: createSource(files, informer, environment.logger),
      sink: createSink(files, informer),
    }));
  },
});
