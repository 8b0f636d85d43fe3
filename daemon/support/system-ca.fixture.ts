import { execFileSync } from 'node:child_process';

/**
 * Returns whether the system's CAs are trusted after this code, which imports modules by their path in the
 * repository. It runs in a process of its own, because all tests of a process have the same CAs.
 */
export function trustsSystemAfter(code: string): boolean {
  const script = `
    import { getCACertificates } from 'node:tls';
    // Node returns the same list until others are set.
    const before = getCACertificates('default');
    ${code}
    console.log(getCACertificates('default') !== before);`;
  const root = new URL('../../', import.meta.url);
  const args = ['--input-type=module', '--eval', script];
  return execFileSync(process.execPath, args, { cwd: root, encoding: 'utf8' }).trim() === 'true';
}
