// A Debian in qemu, behind qemu's NAT. It runs on a host of `netns.ts`, so it only reaches the test's own network.

import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram } from '../../../build/package/programs.ts';
import { missingCommand } from '../../support/missing.ts';
import { commandOn, hostsUnavailable, type Host } from '../../support/netns.ts';
import { poll } from '../../support/poll.ts';
import { debianImage } from './artifacts.ts';

/** What the DHCP server of qemu assigns. */
export const machineAddress = '10.0.2.15';
/** Without KVM, everything takes about twenty times as long. */
export const limitMs = 600_000;

/** Returns why no machine can run here, or `undefined`. */
export function machineUnavailable(): string | undefined {
  if (process.arch !== 'x64') return 'the virtual machine needs an x64 host';
  return (
    hostsUnavailable() ??
    missingCommand('qemu-system-x86_64', 'install the Debian package qemu-system-x86') ??
    missingCommand('debootstrap', 'install the Debian package debootstrap') ??
    missingCommand('debugfs', 'install the Debian package e2fsprogs') ??
    missingCommand('ssh', 'install the Debian package openssh-client')
  );
}

/** Some sandboxes have a /dev/kvm without the processor's support, with which Debian's kernel does not boot. */
function accelerators(): string {
  return /\b(?:vmx|svm)\b/.test(readFileSync('/proc/cpuinfo', 'utf8')) ? 'kvm:tcg' : 'tcg';
}

export class VirtualMachine {
  readonly #host: Host;
  readonly #image: string;
  readonly #folder: string;
  #qemu: ChildProcess | undefined;

  private constructor(host: Host, image: string, folder: string) {
    this.#host = host;
    this.#image = image;
    this.#folder = folder;
  }

  /** Makes a disk in `folder`, with `files` by their names in /srv. The machine is off. */
  static async create(
    host: Host,
    folder: string,
    files: Readonly<Record<string, string>>,
  ): Promise<VirtualMachine> {
    const image = await debianImage();
    const disk = join(folder, 'disk');
    await runProgram('cp', ['--sparse=always', join(image, 'disk'), disk]);
    for (const [name, file] of Object.entries(files)) {
      await runProgram('debugfs', ['-w', '-R', `write "${file}" /srv/${name}`, disk]);
    }
    return new VirtualMachine(host, image, folder);
  }

  /** The journal since the power came on. It is read from the serial port, so it needs no network. */
  get journal(): string {
    return readFileSync(join(this.#folder, 'console'), 'utf8');
  }

  /** Resolves when a login works. */
  async powerOn(): Promise<void> {
    const kernelOptions = [
      'root=/dev/nvme0n1 rootwait rw console=ttyS0 quiet no_timer_check',
      // For speed. With random addresses, qemu translates the same libraries again for each process.
      'norandmaps nokaslr mitigations=off cryptomgr.notests init_on_alloc=0',
      // With a deep queue, qemu's NVMe sometimes loses requests while ext4 replays its journal after a power cut.
      'nvme.io_queue_depth=16',
      'systemd.journald.forward_to_console=1 systemd.show_status=0',
    ];
    const [file, ...args] = commandOn(this.#host, [
      'qemu-system-x86_64',
      ...['-nodefaults', '-display', 'none', '-machine', `accel=${accelerators()}`, '-m', '1536'],
      ...['-cpu', 'qemu64,+rdrand'],
      ...['-kernel', join(this.#image, 'kernel'), '-append', kernelOptions.join(' ')],
      ...['-drive', 'file=disk,format=raw,if=none,id=disk,cache=unsafe'],
      ...['-device', 'nvme,drive=disk,serial=1'],
      ...['-netdev', `user,id=nat,ipv6=off,hostfwd=tcp:${this.#host.address}:22-:22`],
      ...['-device', 'virtio-net-pci,netdev=nat,id=cable,romfile='],
      ...['-serial', 'file:console', '-monitor', 'stdio'],
    ]);
    this.#qemu = spawn(file, args, { cwd: this.#folder, stdio: ['pipe', 'ignore', 'inherit'] });
    await poll(() => this.run('true'), limitMs, 2_000);
  }

  /** Whatever the machine has not written to its disk is lost. */
  async cutPower(): Promise<void> {
    if (this.#qemu?.kill('SIGKILL') === true) await once(this.#qemu, 'exit');
  }

  setCable(state: 'on' | 'off'): void {
    this.#qemu?.stdin?.write(`set_link cable ${state}\n`);
  }

  /** Runs a line in the shell of a user who may use sudo. Returns its output, and rejects if it fails. */
  async run(line: string): Promise<string> {
    const options = [
      'BatchMode=yes',
      'ConnectTimeout=30',
      'LogLevel=error',
      'StrictHostKeyChecking=no',
      'UserKnownHostsFile=/dev/null',
    ];
    const output = await runProgram('ssh', [
      ...['-n', '-F', 'none', '-i', join(this.#image, 'key')],
      ...options.flatMap((option) => ['-o', option]),
      `admin@${this.#host.address}`,
      line,
    ]);
    return output.trim();
  }
}
