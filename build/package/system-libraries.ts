// The system libraries that Node links to on Linux. It supports those of Debian 10 and RHEL 8. The SQLite addon needs
// newer ones, but the daemon runs without it.

export const oldestGlibc = '2.28';

/** Their Debian packages. */
export const systemLibraries = ['libc6', 'libstdc++6', 'libgcc-s1'];

/** The same for the `Depends` field of a Debian package. Debian 10 has the last under another name. */
export const libraryDepends = [`libc6 (>= ${oldestGlibc})`, 'libstdc++6', 'libgcc-s1 | libgcc1'];
