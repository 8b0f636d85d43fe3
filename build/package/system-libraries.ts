// The system libraries that Node and the SQLite addon link to on Linux. The addon needs the newer ones:
// GLIBC_2.34 and GLIBCXX_3.4.29, which Debian 12, Ubuntu 22.04 and RHEL 9 have.

/** The oldest version that works, by Debian package. */
export const systemLibraries = { libc6: '2.34', 'libstdc++6': '11', 'libgcc-s1': '11' } as const;

/** The same for the `Depends` field of a Debian package. */
export const libraryDepends = Object.entries(systemLibraries).map(
  ([name, version]) => `${name} (>= ${version})`,
);
