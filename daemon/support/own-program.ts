// The command that runs this program again.

import path from 'node:path';

export function ownProgram(): { readonly node: string; readonly entry: string } {
  const entry = process.argv[1] ?? '';
  if (!('electron' in process.versions)) return { node: process.execPath, entry };
  // A packaged Electron runs nothing but its application, so the package brings a Node (build/package/README.md).
  const name = process.platform === 'win32' ? 'node.exe' : 'node';
  return { node: path.join(path.dirname(entry), '..', 'node', name), entry };
}
