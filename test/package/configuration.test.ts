// What electron-builder is told, validated by its own schema for every target; and the parts that are
// made for single systems.

import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { Packager, type Configuration } from 'electron-builder';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { commands } from '../../daemon/cli/commands.ts';
import { loadConfig } from '../../daemon/config/load.ts';
import { thisMachine } from '../../daemon/config/machine.ts';
import { packageConfiguration } from '../../build/package/configuration.ts';
import { writeDebScripts } from '../../build/package/linux/deb-scripts.ts';
import { writeInfoPlistStrings } from '../../build/package/mac/info-plist.ts';
import { publisherFrom } from '../../build/package/publisher.ts';
import { writeShellFiles } from '../../build/package/shell-files.ts';
import { formsOf, targets, type Platform } from '../../build/package/target.ts';
import { checkElectron, checkMachine, explainedFailure } from '../../build/package/tools.ts';
import { writeInstallerPart } from '../../build/package/windows/installer.ts';
import { root } from './bundles.ts';

type Environment = Readonly<Record<string, string>>;

let stage = '';

beforeAll(async () => {
  stage = await mkdtemp(path.join(tmpdir(), 'syncer-package-'));
  await mkdir(path.join(stage, 'app'));
  const facts = { name: 'servicecenter-syncer', version: '0.1.0', description: 'x' };
  await writeFile(path.join(stage, 'app/package.json'), JSON.stringify(facts));
  await writeDebScripts(root, path.join(stage, 'deb-scripts'), 'desktop');
});

afterAll(() => rm(stage, { recursive: true, force: true }));

function configuration(environment: Environment = {}): Configuration {
  return packageConfiguration({
    root,
    stage,
    output: path.join(stage, 'out'),
    electron: { version: '43.0.0', folder: undefined },
    publisher: publisherFrom(environment),
    quick: false,
    environment,
  });
}

/** As electron-builder does at each call, before it builds anything. */
async function validate(config: Configuration): Promise<void> {
  await new Packager({ projectDir: root, config }).validateConfig();
}

describe('the configuration of electron-builder', () => {
  it('is valid for all targets, unsigned and signed', async () => {
    await validate(configuration());
    await validate(
      configuration({
        CSC_LINK: 'certificate.p12',
        APPLE_API_KEY: 'key.p8',
        APPLE_API_KEY_ID: 'id',
        APPLE_API_ISSUER: 'issuer',
      }),
    );
  });

  it.each(['linux', 'deb', 'toolsets', 'mac', 'dmg', 'win', 'nsis', 'electronFuses'] as const)(
    'would be refused with an unknown key in %s',
    async (part) => {
      const config = configuration();
      const broken = { ...config, [part]: { ...config[part], unheardOf: true } };
      await expect(validate(broken)).rejects.toThrow(`configuration.${part} should be`);
    },
  );

  it('names every form of every target', () => {
    const { linux, mac, win } = configuration();
    const named = { linux, darwin: mac, win32: win };
    for (const { platform, processor } of targets) {
      const list = named[platform]?.target as readonly { target: string; arch: string[] }[];
      const forms = list.filter(({ arch }) => arch.includes(processor)).map((one) => one.target);
      // The folder is made on the way to any of them.
      expect(['dir', ...forms].sort()).toEqual([...formsOf[platform]].sort());
    }
  });

  it('names files that are there', () => {
    const { win, mac, deb, nsis } = configuration();
    for (const file of [
      win?.icon,
      mac?.icon,
      mac?.entitlements,
      deb?.afterInstall,
      deb?.afterRemove,
      deb?.appArmorProfile,
      nsis?.license,
      nsis?.installerSidebar,
    ]) {
      expect(existsSync(String(file)), String(file)).toBe(true);
    }
  });

  it('signs and notarises when the variables for it are set, and then must', () => {
    expect(configuration().mac).toMatchObject({ forceCodeSigning: false, notarize: false });
    expect(configuration().win?.forceCodeSigning).toBe(false);
    // A notary alone has nothing to look at.
    const notary = { APPLE_ID: 'a', APPLE_APP_SPECIFIC_PASSWORD: 'b', APPLE_TEAM_ID: 'c' };
    expect(configuration(notary).mac?.notarize).toBe(false);
    const signed = configuration({ ...notary, CSC_NAME: 'Somebody' });
    expect(signed.mac).toMatchObject({ forceCodeSigning: true, notarize: true });
    expect(signed.mac?.identity).toBeUndefined();
    expect(signed.win?.forceCodeSigning).toBe(false);
    expect(configuration({ WIN_CSC_LINK: 'x' }).win?.forceCodeSigning).toBe(true);
  });
});

describe('signing for Windows', () => {
  const publisher = { SYNCER_WINDOWS_PUBLISHER: 'Example Ltd' };
  const azure = {
    SYNCER_AZURE_SIGNING_ENDPOINT: 'https://signing.example',
    SYNCER_AZURE_SIGNING_ACCOUNT: 'account',
    SYNCER_AZURE_SIGNING_PROFILE: 'profile',
  };

  it.each([
    [
      'Azure Trusted Signing',
      { ...azure, ...publisher },
      { azureSignOptions: { codeSigningAccountName: 'account', publisherName: 'Example Ltd' } },
    ],
    [
      'a hook',
      { SYNCER_WINDOWS_SIGN_HOOK: './sign.cjs', ...publisher },
      { signtoolOptions: { sign: './sign.cjs', publisherName: 'Example Ltd' } },
    ],
    [
      'a hardware token',
      { SYNCER_WINDOWS_CERTIFICATE_SHA1: 'ab12' },
      { signtoolOptions: { certificateSha1: 'ab12' } },
    ],
  ])('works with %s', async (_, environment, options) => {
    const config = configuration(environment);
    expect(config.win).toMatchObject({ forceCodeSigning: true, ...options });
    await validate(config);
  });

  it('names the variable that is missing', () => {
    expect(() => configuration(azure)).toThrow('also needs SYNCER_WINDOWS_PUBLISHER');
    expect(() =>
      configuration({ ...azure, ...publisher, SYNCER_AZURE_SIGNING_PROFILE: '' }),
    ).toThrow('also needs SYNCER_AZURE_SIGNING_PROFILE');
  });

  it('is off with the empty variables of a CI without secrets', () => {
    const empty = { WIN_CSC_LINK: '', SYNCER_AZURE_SIGNING_ENDPOINT: '' };
    expect(configuration(empty).win?.forceCodeSigning).toBe(false);
  });
});

describe('the application for macOS', () => {
  it('says in both languages why it needs the local network', async () => {
    expect(configuration().mac?.extendInfo).toMatchObject({
      NSLocalNetworkUsageDescription: expect.stringContaining('local network') as string,
    });
    await writeInfoPlistStrings(stage);
    expect(await readFile(path.join(stage, 'zh_CN.lproj/InfoPlist.strings'), 'utf8')).toMatch(
      /^"NSLocalNetworkUsageDescription" = "[^"]*本地网络[^"]*";\n$/,
    );
  });

  it('lets the packaged Node run on Intel', async () => {
    expect(await readFile(String(configuration().mac?.entitlementsInherit), 'utf8')).toMatch(
      /allow-unsigned-executable-memory<\/key>\s*<true\/>/,
    );
  });
});

describe('the update feed', () => {
  it('is absent unless the publisher names one', () => {
    // Not undefined: electron-builder would then guess one from the git remote.
    expect(configuration().publish).toBeNull();
    expect(configuration({ SYNCER_UPDATE_FEED: '' }).publish).toBeNull();
  });

  it('is a generic one', async () => {
    const config = configuration({ SYNCER_UPDATE_FEED: 'https://updates.example/syncer' });
    expect(config.publish).toMatchObject({
      provider: 'generic',
      url: 'https://updates.example/syncer',
    });
    await validate(config);
  });

  it.each(['http://updates.example', 'updates.example'])('cannot be %s', (url) => {
    expect(() => configuration({ SYNCER_UPDATE_FEED: url })).toThrow(
      `SYNCER_UPDATE_FEED is '${url}'`,
    );
  });
});

describe('what this machine cannot make', () => {
  it('is reported before the work begins', () => {
    const check = (platform: Platform, form: string) => () =>
      checkMachine({ platform, processor: 'x64' }, [form], { PATH: stage });
    if (process.platform === 'linux') expect(check('win32', 'nsis')).toThrow(/takes wine/);
    else expect(check('linux', 'deb-headless')).toThrow(/built on Linux/);
    for (const form of formsOf.darwin) {
      if (process.platform === 'darwin') expect(check('darwin', form)).not.toThrow();
      else expect(check('darwin', form)).toThrow(/built on a Mac/);
    }
    expect(check('win32', 'zip')).not.toThrow();
  });

  it('is an Electron of another system', async () => {
    const folder = path.join(stage, 'electron');
    await mkdir(folder);
    await writeFile(path.join(folder, 'electron'), '');
    checkElectron(folder, { platform: 'linux', processor: 'x64' });
    expect(() => checkElectron(folder, { platform: 'win32', processor: 'x64' })).toThrow(
      /no Electron for win32-x64 \(electron\.exe\)/,
    );
  });

  it('is a download without a network, and the variables in its place are named', () => {
    const refused = Object.assign(new Error('getaddrinfo ENOTFOUND'), { name: 'RequestError' });
    expect(explainedFailure(refused, ['AppImage'])).toMatchObject({
      message: expect.stringMatching(/ENOTFOUND.*APPIMAGE_TOOLS_PATH/) as string,
      cause: refused,
    });
    const other = new Error('no space left');
    expect(explainedFailure(other, ['AppImage'])).toBe(other);
  });
});

describe('what is made for single systems', () => {
  it.each(['linux', 'windows'])(
    'the daemon takes the settings of packages for %s',
    async (name) => {
      const text = await readFile(path.join(root, 'build/package', name, 'syncer.yaml'), 'utf8');
      // The examples, too.
      const whole = text.replaceAll(/^# (?= *\w+:(?: |$))/gm, '');
      const flags = { config: 'syncer.yaml' };
      const input = { flags, environment: {}, readFile: () => whole, machine: thisMachine({}) };
      const { problems, config } = loadConfig(input);
      expect(problems).toEqual([]);
      expect(config?.registry.addresses).toEqual(['http://127.0.0.1:30100']);
      expect(config?.log.file).toBe(true);
    },
  );

  it('the installer of Windows has every text in both languages', async () => {
    const file = path.join(stage, 'installer.nsh');
    await writeInstallerPart(file);
    const text = await readFile(file, 'utf8');
    const used = [...text.matchAll(/\$\((\w+)\)/g)].map(([, name]) => name);
    expect(used.length).toBeGreaterThan(0);
    for (const name of used) {
      for (const language of ['ENGLISH', 'SIMPCHINESE']) {
        expect(text).toMatch(
          new RegExp(`LangString ${String(name)} \\$\\{LANG_${language}\\} ".+"`),
        );
      }
    }
  });

  it('the manual page and the completions know every command', async () => {
    await writeShellFiles(stage, '0.1.0');
    const page = gunzipSync(await readFile(path.join(stage, 'man/man1/syncer.1.gz'))).toString();
    const chinese = gunzipSync(await readFile(path.join(stage, 'man/zh_CN/man1/syncer.1.gz')));
    const completions = await Promise.all(
      ['bash-completion/completions/syncer', 'zsh/vendor-completions/_syncer'].map((name) =>
        readFile(path.join(stage, name), 'utf8'),
      ),
    );
    for (const { name } of commands) {
      expect(page).toContain(`syncer ${name.replaceAll('-', '\\-')}`);
      for (const script of completions) expect(script).toContain(name);
    }
    expect(chinese.toString()).toContain('运行');
  });

  it(
    'shells take the completions and the scripts of the Debian package',
    { tags: 'posix' },
    async () => {
      const bash = path.join(stage, 'bash-completion/completions/syncer');
      await writeShellFiles(stage, '0.1.0');
      execFileSync('bash', ['-n', bash]);
      const scripts = ['after-install.sh', 'after-remove.sh'];
      for (const file of [
        path.join(root, 'build/package/linux/before-remove.sh'),
        ...scripts.map((name) => path.join(stage, 'deb-scripts', name)),
      ]) {
        execFileSync('sh', ['-n', file]);
      }
    },
  );
});
