// npm runs this after it has installed what a checkout needs, and again when it makes a package out of a
// clone (`npm install git+https://…`). Plain JavaScript, for any Node.

import { spawnSync } from 'node:child_process';
import { existsSync, linkSync } from 'node:fs';
import process from 'node:process';
import { bundledNode } from '../daemon/bundled-node.mjs';

if (process.env.npm_config_local_prefix === process.cwd()) {
  // With the packages of other systems npm 10 throws away the link of the one for this system.
  const link = `node_modules/.bin/node${process.platform === 'win32' ? '.exe' : ''}`;
  const node = bundledNode();
  if (node !== undefined && !existsSync(link) && !existsSync('node_modules/.bin/node')) {
    linkSync(node, link);
  }
} else if (existsSync('node_modules/esbuild')) {
  const { status } = spawnSync('npm run prepack', { shell: true, stdio: 'inherit' });
  process.exitCode = status ?? 1;
} else {
  // npm passes `--global` on to its installation in the clone, which then gets no packages.
  process.stderr.write(
    'npm has not installed the build tools. With "--global", it cannot build a package from a git URL. ' +
      'Run "npm pack URL", and install the file that it makes.\n' +
      'npm 未安装构建工具。使用 "--global" 时，npm 无法从 git URL 构建软件包。请运行 "npm pack URL"，再安装它生成的文件。\n',
  );
  process.exitCode = 1;
}
