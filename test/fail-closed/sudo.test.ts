// Commands of root, on a machine whose service's user has planted programs and links. Each case has its own /etc and /var/lib.
// @module-tag root

import { spawnSync } from 'node:child_process';
import { dirname } from 'node:path';
import { expect, it } from 'vitest';
import { cleanEnvironment } from '../support/clean-environment.ts';
import { freePort } from '../support/free-port.ts';
import { syncerProgram } from '../support/syncer-program.ts';

const timeout = 120_000;
const repository = dirname(dirname(import.meta.dirname));

const machine = String.raw`
set -e
# The checkout may be in a folder that only root can enter.
mount -t tmpfs -o mode=755 none /run
mkdir -p /run/repository /run/bin /run/etc /run/systemd/system /run/home
touch /run/bin/node
mount --rbind "$REPOSITORY" /run/repository
mount --bind "$NODE" /run/bin/node
cp /etc/passwd /etc/group /etc/hosts /run/etc
mount --bind /run/etc /etc
for folder in /var/lib /usr/lib/systemd; do mount -t tmpfs -o mode=755 none $folder; done
sed -i /^syncer:/d /etc/passwd /etc/group
echo syncer:x:4242:4242::/var/lib/syncer:/bin/false >>/etc/passwd
echo syncer:x:4242: >>/etc/group
mkdir -p /etc/syncer /etc/default /usr/lib/systemd/system
mkdir -m 700 /var/lib/syncer
touch /usr/lib/systemd/system/syncer.service /etc/syncer/syncer.yaml
chown -R syncer:syncer /etc/syncer /var/lib/syncer
printf '#!/bin/sh\nexec node "%s" "$@"\n' "$PROGRAM" >/run/bin/syncer
chmod 755 /run/bin/syncer
export HOME=/run/home PATH=/run/bin:$PATH SYNCER_LANG=en
unset NODE_EXTRA_CA_CERTS
chmod 700 $HOME
cd $HOME
echo 'clusterName: of-root' >secret
service() { setpriv --reuid syncer --regid syncer --clear-groups "$@"; }
set +e
`;

/** Returns what the script prints. Its processes end with it. */
function asRoot(script: string): string {
  const env = {
    ...cleanEnvironment(),
    REPOSITORY: repository,
    NODE: process.execPath,
    PROGRAM: syncerProgram.replace(repository, '/run/repository'),
  };
  const words = ['--mount', '--pid', '--kill-child', 'sh', '-c', `exec 2>&1${machine}${script}`];
  return spawnSync('unshare', words, { env, encoding: 'utf8', timeout }).stdout;
}

it('runs what the settings name only as the user of the service', { timeout }, () => {
  const said = asRoot(String.raw`
    printf '#!/bin/sh\necho $(id -ru) $(id -G) >/var/lib/syncer/ran\n' >/etc/syncer/etcd
    chmod 755 /etc/syncer/etcd
    echo '{mode: cluster, clusterName: a, registry: {addresses: ["http://127.0.0.1:1"]},
      cluster: {etcdBinary: /etc/syncer/etcd}}' | service tee /etc/syncer/syncer.yaml /var/lib/syncer/settings.yaml >/dev/null
    ln -s /etc/syncer /run/link
    for line in doctor 'doctor --config /run/link/syncer.yaml' 'doctor --data-dir /var/lib/syncer' 'support-bundle b.zip'; do
      syncer $line >/dev/null 2>&1
      cat /var/lib/syncer/ran && rm /var/lib/syncer/ran
    done
    head -c 2 b.zip`);
  expect(said).toBe(`${'4242 4242\n'.repeat(4)}PK`);
});

it('neither reads nor writes a file of root through a link', { timeout }, () => {
  const said = asRoot(`
    service ln -s $HOME/secret /etc/syncer/syncer.yaml.previous
    syncer config set guard.count=80 >/dev/null 2>&1
    service ln -sf $HOME/secret /etc/syncer/syncer.yaml
    syncer config show 2>&1 | grep of-root
    syncer join --dry-run @/etc/syncer/syncer.yaml --json 2>&1 | grep -o file-unreadable
    syncer support-bundle /etc/syncer/syncer.yaml --json 2>&1 | grep -o bundle.unwritable
    service mkdir /var/lib/syncer/control
    service ln -s $HOME/secret /var/lib/syncer/control/control.sock
    syncer status --json 2>&1 | grep -o foreign-socket
    stat -c %u secret; cat secret`);
  expect(said).toBe(
    'file-unreadable\nbundle.unwritable\nforeign-socket\n0\nclusterName: of-root\n',
  );
});

it(
  'sets the service up, with the rights of root for systemd and the proxy',
  { timeout },
  async () => {
    const said = asRoot(`
    cat >/run/bin/systemctl <<'END'
#!/bin/sh
[ $1 = show ] && exec echo ActiveState=active
echo $1 $(id -u) >>/run/calls
[ $1 != start ] || syncer daemon --config /etc/syncer/syncer.yaml --data-dir /var/lib/syncer >/run/log 2>&1 &
END
    chmod 755 /run/bin/systemctl
    (umask 077; echo OTHER=1 >/etc/default/syncer)
    syncer setup --cluster-name ops --registry-kind none --proxy 127.0.0.1:1 \
      --bind-addr 127.0.0.1:${await freePort()} --rpc-addr 127.0.0.1:${await freePort()} >out 2>&1 || cat out /run/log
    syncer config set guard.count=80 >out 2>&1 || cat out
    syncer config show --config /etc/syncer/syncer.yaml >out 2>&1 || cat out
    syncer config check --config secret >out 2>&1 || cat out
    uniq /run/calls; cat /etc/default/syncer
    grep -c 'count: 80' /etc/syncer/syncer.yaml
    find /etc/syncer /var/lib/syncer ! -user syncer`);
    expect(said).toBe("stop 0\nenable 0\nstart 0\nOTHER=1\nHTTPS_PROXY='http://127.0.0.1:1'\n1\n");
  },
);

it('gives the service no further file when its package is upgraded or removed', () => {
  const said = asRoot(`
    rmdir /run/systemd/system
    ln -s /bin/true /run/bin/systemd-sysusers
    (umask 077; touch /etc/of-root)
    ln /etc/of-root /etc/syncer/planted
    ln /etc/of-root /etc/syncer/desktop.yaml
    service ln -sf /etc/of-root /etc/syncer/syncer.yaml
    cd /run/repository/build/package/linux
    sh -e before-remove.sh upgrade 0.5.0
    for script in after-install desktop-access; do sh -e $script.sh configure 0.4.0; done
    stat -c '%u %a' /etc/of-root; find /etc/syncer -type l`);
  expect(said).toBe('0 600\n');
});

it('runs for a user id without a home and without an account', { timeout }, () => {
  const said = asRoot(`
    env -u HOME setpriv --reuid 4243 --regid 4243 --clear-groups syncer config check --data-dir /run/none >out; echo $?`);
  expect(said).toBe('0\n');
});
