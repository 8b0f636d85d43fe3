// The keychain of the system, where there is one: Keychain, DPAPI, a Secret Service or KWallet.

import { safeStorage } from 'electron';
import { errorMessage } from '../../proto/error-message.ts';
import type { Keychain } from './sealing-key.ts';

/** On Linux, Chromium marks with this what it has encrypted with its publicly known password. */
const publicKeyMark = 'v10';

export const systemKeychain: Keychain = {
  async isThere() {
    const isLinux = process.platform === 'linux';
    if (isLinux && safeStorage.getSelectedStorageBackend() === 'basic_text') return false;
    if (!(await safeStorage.isAsyncEncryptionAvailable())) return false;
    // Encryption is also "available" while the keychain is locked or does not run. Only a trial shows that.
    const trial = await safeStorage.encryptStringAsync('trial');
    return !(isLinux && trial.toString('latin1').startsWith(publicKeyMark));
  },
  hide: (text) => safeStorage.encryptStringAsync(text),
  async find(hidden) {
    try {
      return (await safeStorage.decryptStringAsync(hidden)).result;
    } catch (error) {
      if (errorMessage(error).includes('temporarily unavailable')) throw error;
      return undefined;
    }
  },
};
