import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { plainReason } from './system-reason.ts';
import { createTranslator } from './translate.ts';

const english = createTranslator('en');
const chinese = createTranslator('zh-CN');

beforeEach(() => void vi.stubGlobal('navigator', { platform: 'Linux x86_64' }));
afterEach(() => void vi.unstubAllGlobals());

it('names the Local Network setting on macOS, for an address in the LAN only', () => {
  vi.stubGlobal('navigator', { platform: 'MacIntel' });
  const setting = 'System Settings > Privacy & Security > Local Network';
  const names = (text: string): boolean => plainReason(text, english).includes(setting);
  const unreachable = (address: string): string => `connect EHOSTUNREACH ${address}`;
  const lan = ['192.168.1.7:30100', '10.0.0.1:80 - Local (10.0.0.2:5)', 'fd00::7:30190'];
  expect(lan.map(unreachable).filter((text) => !names(text))).toEqual([]);
  expect([unreachable('203.0.113.9:443'), 'connect ENETUNREACH 10.0.0.1:80'].filter(names)).toEqual(
    [],
  );
  expect(plainReason(unreachable('172.16.0.1:80'), chinese)).toContain('本地网络');
  const failure = { address: '10.0.0.1:30190', detail: unreachable('10.0.0.1:30190') };
  expect(english('errors.join.unreachable.text', failure)).toContain(setting);
});

it.each([
  [
    'connect ECONNREFUSED 127.0.0.1:1',
    '127.0.0.1:1 refused the connection',
    '127.0.0.1:1 拒绝连接',
  ],
  ['connect ECONNREFUSED ::1:30100', '::1:30100 refused the connection', '::1:30100 拒绝连接'],
  ['ETIMEDOUT', 'the connection timed out', '应答超时'],
  [
    'Connect Timeout Error (attempted addresses: 10.0.0.1:80, 10.0.0.2:80, timeout: 5000ms)',
    '10.0.0.1:80 did not answer',
    '10.0.0.1:80 应答超时',
  ],
  [
    'GET /: no answer within 100 ms',
    'GET /: there was no answer within 100 ms',
    'GET /: 100 ms 内无应答',
  ],
  ['getaddrinfo ENOTFOUND sh.lan', 'there is no host named sh.lan', '没有名为 sh.lan 的主机'],
  [
    'connect EHOSTUNREACH 10.0.0.1:80 - Local (10.0.0.2:5)',
    'there is no route to 10.0.0.1:80',
    '没有到 10.0.0.1:80 的路由',
  ],
  ['login: read ECONNRESET', 'login: the connection was interrupted', 'login: 连接中断'],
  [
    'listen EADDRINUSE: address already in use :::80',
    ':::80 is in use by another program',
    ':::80 已被其他程序占用',
  ],
  [
    "EACCES: permission denied, open '/a b/c'",
    '/a b/c: this user has no permission',
    '/a b/c：当前用户没有权限',
  ],
  ['ENOSPC: no space left on device, write', 'the disk is full', '磁盘已满'],
  ['database or disk is full (SQLITE_FULL)', 'the disk is full', '磁盘已满'],
  ['spawn /bin/etcd ENOENT', 'there is no such file', '没有该文件'],
  [
    'TLS: self-signed certificate in certificate chain',
    'TLS: its certificate is from a CA that is not trusted here',
    'TLS: 签发对方证书的 CA 不受信任',
  ],
  [
    'certificate has expired; compare the clocks of both sites',
    'its certificate has expired; compare the clocks of both sites',
    '对方的证书已过期; 请核对两个站点的时钟',
  ],
  [
    'write EPROTO 40AD:error:0A000415:SSL routines:ssl3_read_bytes:ssl/tls alert unknown ca:../rec.c:1590:SSL alert number 48\n',
    'it does not accept our certificate',
    '对方不接受本同步器的证书',
  ],
  [
    'what answers there does not speak syncer.replication.v1',
    'another program answers there',
    '该端口由其他程序应答',
  ],
  ['unreadable answer', 'its answer cannot be read', '无法解析对方的应答'],
  [
    '127.0.0.1:22: the stream ended in the middle of a message',
    '127.0.0.1:22: the connection was interrupted',
    '127.0.0.1:22: 连接中断',
  ],
  // The answer of a registry, and a sentence that only mentions an error.
  ...[
    'HTTP 500 Internal: connect ECONNREFUSED 10.0.0.1:2379',
    'x509: certificate has expired or is not yet valid',
  ].map((same) => [same, same, same]),
])('%j is translated', (error, inEnglish, inChinese) => {
  expect(english('ui.process.failed', { reason: error })).toBe(
    `The syncer cannot start: ${inEnglish}`,
  );
  expect(chinese('ui.process.failed', { reason: error })).toBe(`同步器无法启动：${inChinese}`);
});

it('repeats no address, and leaves the words of the system to logs', () => {
  const parameters = {
    address: 'http://127.0.0.1:30100',
    reason: 'connect ECONNREFUSED 127.0.0.1:30100',
  };
  expect(chinese('ui.wizard.registry.nothing', parameters)).toBe(
    'http://127.0.0.1:30100 无应答：连接被拒绝。',
  );
  expect(createTranslator('en', 'verbatim')('ui.wizard.registry.nothing', parameters)).toBe(
    'Nothing answers at http://127.0.0.1:30100: connect ECONNREFUSED 127.0.0.1:30100.',
  );
});

it('does not search long texts, which could take seconds', () => {
  const long = 'ECONNREFUSED (attempted address: '.repeat(2_000);
  expect(plainReason(long, chinese)).toBe(long);
});
