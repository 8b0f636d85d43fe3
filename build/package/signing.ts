// Decides from environment variables whether and how packages are signed (docs/reference/releasing.md). If signing is
// requested, a failure to sign ends the build.

import type { WindowsConfiguration } from 'electron-builder';
import { variable, type Environment } from './environment.ts';

/** Each set is enough for Apple's notary service. */
const notaryVariables = [
  ['APPLE_API_KEY', 'APPLE_API_KEY_ID', 'APPLE_API_ISSUER'],
  ['APPLE_ID', 'APPLE_APP_SPECIFIC_PASSWORD', 'APPLE_TEAM_ID'],
  ['APPLE_KEYCHAIN', 'APPLE_KEYCHAIN_PROFILE'],
] as const;

const azureVariables = [
  'SYNCER_AZURE_SIGNING_ENDPOINT',
  'SYNCER_AZURE_SIGNING_ACCOUNT',
  'SYNCER_AZURE_SIGNING_PROFILE',
] as const;

export function macSigning(environment: Environment): {
  readonly wanted: boolean;
  readonly notarize: boolean;
} {
  const isSet = (name: string): boolean => variable(environment, name) !== undefined;
  const wanted = isSet('CSC_LINK') || isSet('CSC_NAME');
  // Only what is signed can be notarised.
  return { wanted, notarize: wanted && notaryVariables.some((names) => names.every(isSet)) };
}

type WindowsSigning = Pick<
  WindowsConfiguration,
  'forceCodeSigning' | 'signExts' | 'azureSignOptions' | 'signtoolOptions'
>;

/** Returns electron-builder's options for Windows. Throws if a signing method is only partly configured. */
export function windowsSignOptions(environment: Environment): WindowsSigning {
  const method = windowsMethod(environment);
  // Besides the programs: Smart App Control also checks the libraries that they load.
  return method === undefined
    ? { forceCodeSigning: false }
    : { forceCodeSigning: true, signExts: ['.node', '.dll'], ...method };
}

function windowsMethod(environment: Environment): WindowsSigning | undefined {
  const optional = (name: string): string | undefined => variable(environment, name);
  const required = (name: string, method: string): string => {
    const value = optional(name);
    if (value === undefined) throw new Error(`signing with ${method} also needs ${name}`);
    return value;
  };
  // The updater only accepts an installer whose certificate has this name.
  const publisher = 'SYNCER_WINDOWS_PUBLISHER';

  if (azureVariables.some((name) => optional(name) !== undefined)) {
    const azure = 'Azure Trusted Signing';
    const [endpoint, account, profile] = azureVariables;
    return {
      azureSignOptions: {
        endpoint: required(endpoint, azure),
        codeSigningAccountName: required(account, azure),
        certificateProfileName: required(profile, azure),
        publisherName: required(publisher, azure),
      },
    };
  }
  const sha256Only = { signingHashAlgorithms: ['sha256' as const] };
  const sign = optional('SYNCER_WINDOWS_SIGN_HOOK');
  if (sign !== undefined) {
    const publisherName = required(publisher, 'SYNCER_WINDOWS_SIGN_HOOK');
    return { signtoolOptions: { ...sha256Only, sign, publisherName } };
  }
  const certificateSha1 = optional('SYNCER_WINDOWS_CERTIFICATE_SHA1');
  if (certificateSha1 !== undefined) return { signtoolOptions: { ...sha256Only, certificateSha1 } };
  const file = optional('WIN_CSC_LINK') ?? optional('CSC_LINK');
  return file === undefined ? undefined : { signtoolOptions: sha256Only };
}
