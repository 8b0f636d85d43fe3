// Checks the free space for the store, its write-ahead log and the log files.

import { statfs } from 'node:fs/promises';
import { dirname } from 'node:path';
import { fail, ok, warn, type Check } from '../check.ts';

const mebibyte = 1024 * 1024;
/** The store of 150,000 instances takes some 100 MiB, and its write-ahead log as much again. */
const warnBelowMib = 1_024;
const failBelowMib = 200;

export const diskSpace: Check = {
  id: 'disk-space',
  async run({ dataDirectory }) {
    const { bavail, bsize } = await statClosestFolder(dataDirectory);
    const mib = Math.floor((bavail * bsize) / mebibyte);
    const values = { mib, directory: dataDirectory };
    if (mib < failBelowMib)
      return fail('doctor.text.disk-space', 'doctor.remedy.disk-space', values);
    if (mib < warnBelowMib)
      return warn('doctor.text.disk-space', 'doctor.remedy.disk-space', values);
    return ok('doctor.text.disk-space', values);
  },
};

/** Before the first start, the directory does not exist, so the closest existing parent is used. */
async function statClosestFolder(directory: string): Promise<{ bavail: number; bsize: number }> {
  try {
    return await statfs(directory);
  } catch (error) {
    const parent = dirname(directory);
    if (parent === directory) throw error;
    return statClosestFolder(parent);
  }
}
