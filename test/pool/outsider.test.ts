// Two fresh machines and one code, as the manual has it, while somebody on the network between them listens, and a third
// machine tries to get in.

import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
import { startApplications, type Applications } from '../support/application.ts';
import { readRegistry } from '../support/checker/read-registry.ts';
import { startDaemon, type TestDaemon } from '../support/daemon.ts';
import { createNetwork, hostsUnavailable, type Host, type Network } from '../support/netns.ts';
import { poll } from '../support/poll.ts';
import { startRegistry, type TestRegistry } from '../support/registry.ts';
import { askSyncer } from '../support/run-syncer.ts';

const missing = hostsUnavailable();
const names = ['beijing', 'shanghai', 'outsider'] as const;
const limitMs = 120_000;
/** In the name, the properties and the endpoint of what is exported. */
const secret = 'kingfisher';

interface Site {
  readonly host: Host;
  readonly registry: TestRegistry;
  readonly applications: Applications;
  readonly dataDir: string;
}

const skipped = missing === undefined ? '' : ` (skipped: ${missing})`;
describe.skipIf(skipped !== '')(`a closed pool on a network${skipped}`, () => {
  let directory = '';
  let network: Network;
  let sites: readonly Site[] = [];
  const daemons: TestDaemon[] = [];

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'syncer-outsider-'));
    network = createNetwork(names.length);
    sites = await Promise.all(
      network.hosts.map(async (host, at): Promise<Site> => {
        const registry = await startRegistry('lab', { host: host.address, wrap: host.wrap });
        const applications = startApplications(registry.url);
        const name = `${secret}-${names[at]}`;
        await applications.instance(await applications.service({ serviceName: name }), {
          endpoints: [`rest://${name}.example.com:8080`],
          properties: { note: secret },
        });
        return { host, registry, applications, dataDir: join(directory, names[at] ?? '') };
      }),
    );
  }, 120_000);
  afterAll(async () => {
    await Promise.all(daemons.map((daemon) => daemon.stop()));
    for (const { applications, registry } of sites) {
      applications.stop();
      await registry.close();
    }
    network.close();
    await rm(directory, { recursive: true, force: true });
  }, 60_000);

  /** Starts a daemon that is given its registry and its name, and listens where it does by default. */
  async function start({ host, registry, dataDir }: Site, cluster: string): Promise<void> {
    const options = { cluster, node: cluster, registries: [registry.url], dataDir };
    const wrap = (command: readonly string[]): readonly string[] =>
      host.wrap(without(command, ['--bind-addr', '--rpc-addr']));
    daemons.push(await startDaemon({ ...options, wrap }));
  }
  async function json<Answer>(site: Site, ...words: string[]): Promise<Answer> {
    const { out, error } = await askSyncer(site.dataDir, [...words, '--json']);
    return JSON.parse(out === '' ? error : out) as Answer;
  }
  const servicesOf = async ({ registry }: Site): Promise<readonly string[]> =>
    [...(await readRegistry(registry.url)).services.values()].map(({ key }) => key);

  it('is in sync after invite and join, and who listens or has an old code gets nothing', async () => {
    const [here, there, outside] = sites;
    if (here === undefined || there === undefined || outside === undefined) throw new Error('3');
    const listener = await listen(here.host, there.host);
    await Promise.all([start(here, names[0]), start(there, names[1])]);
    const { code } = await json<{ code: string }>(here, 'invite');
    const joined = await json<{ connected: string[] }>(there, 'join', code);
    expect(joined.connected, JSON.stringify(joined)).toEqual(['beijing']);
    await poll(
      async () => {
        const [ours, theirs] = await Promise.all([servicesOf(here), servicesOf(there)]);
        const isThere = (found: readonly string[], name: string): boolean =>
          found.some((key) => key.includes(`${secret}-${name}`));
        return (isThere(ours, names[1]) && isThere(theirs, names[0])) || undefined;
      },
      limitMs,
      250,
    );
    for (const site of [here, there]) {
      expect((await json<State>(site, 'status')).pool?.standing).toBe('closed');
    }

    await start(outside, names[2]);
    const refused = await json<{ error: { code: string } }>(outside, 'join', code);
    expect(refused.error.code).toBe('invite.used');
    expect((await json<State>(outside, 'status')).pool?.standing).toBe('local');
    expect((await servicesOf(outside)).filter((key) => key.includes('beijing'))).toEqual([]);

    expect(await listener.heard()).toMatchObject({ secrets: 0 });
    expect((await listener.heard()).bytes).toBeGreaterThan(5_000);
    // It would have understood them: the same registry, asked without a syncer between.
    const asked = spawn(
      ...commandOf(there.host.wrap(['python3', '-c', fetching, here.registry.url])),
      { stdio: 'inherit' },
    );
    expect(await once(asked, 'exit')).toEqual([0, null]);
    await poll(async () => (await listener.heard()).secrets > 0 || undefined, limitMs);
    listener.end();
  }, 240_000);
});

const fetching =
  'import sys, urllib.request as r\n' +
  'q = r.Request(sys.argv[1] + "/v4/default/registry/microservices", headers={"x-domain-name": "default"})\n' +
  'r.urlopen(q, timeout=10).read()';

/** Reads every packet between two hosts at the first one's cable, and counts the secrets in them. */
const listening = `
import socket, sys
from select import select
hosts = {socket.inet_aton(each) for each in sys.argv[1:3]}
cable = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
cable.bind(("eth0", 0))
heard = {"bytes": 0, "secrets": 0}
print("ready", flush=True)
while True:
    for ready in select([cable, sys.stdin], [], [])[0]:
        if ready is cable:
            frame = cable.recv(65536)
            if frame[12:14] == b"\\x08\\x00" and {frame[26:30], frame[30:34]} == hosts:
                heard["bytes"] += len(frame)
                heard["secrets"] += frame.count(sys.argv[3].encode())
        elif sys.stdin.readline() == "":
            sys.exit()
        else:
            print(str(heard).replace("'", '"'), flush=True)
`;

interface Listener {
  heard(): Promise<{ readonly bytes: number; readonly secrets: number }>;
  end(): void;
}

async function listen(host: Host, other: Host): Promise<Listener> {
  const words = ['python3', '-c', listening, host.address, other.address, secret];
  const child: ChildProcess = spawn(...commandOf(host.wrap(words)), {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const output = createInterface({ input: child.stdout! });
  const line = async (): Promise<string> => {
    const [text] = (await once(output, 'line')) as [string];
    return text;
  };
  expect(await line()).toBe('ready');
  return {
    async heard() {
      const answer = line();
      child.stdin?.write('\n');
      return JSON.parse(await answer) as { bytes: number; secrets: number };
    },
    end: () => void child.stdin?.end(),
  };
}

function commandOf([file = '', ...args]: readonly string[]): [string, string[]] {
  return [file, args];
}

/** Leaves out these flags with their values. */
function without(command: readonly string[], flags: readonly string[]): readonly string[] {
  return command.filter(
    (word, at) => !flags.includes(word) && !flags.includes(command[at - 1] ?? ''),
  );
}
