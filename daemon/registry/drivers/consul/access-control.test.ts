// Tests the driver with tokens that are unknown, replaced or may see only a part. None of these may remove anything.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { fakeConsul, started } from './fake-consul.fixture.ts';

describe('a Consul with access control', () => {
  it('receives the token, and an unknown one is reported as missing permissions', async () => {
    const { fake, url } = await fakeConsul();
    let seen: unknown;
    fake.instead = (request, response) => {
      seen = request.headers['x-consul-token'] ?? seen;
      if (request.url !== '/v1/acl/token/self') return false;
      response.statusCode = 403;
      response.end('ACL not found');
      return true;
    };
    const { reason, changes } = started(url, { credentials: { token: 's3cret' } });
    await expect.poll(reason).toBe('refused-rights');
    expect(seen).toBe('s3cret');
    expect(changes).toEqual([]);
  });

  it('gets a new token from a file as soon as it rejects the old one, and never none', async () => {
    const { fake, url } = await fakeConsul();
    const directory = await mkdtemp(join(tmpdir(), 'token-'));
    onTestFinished(() => rm(directory, { recursive: true }));
    const tokenFile = join(directory, 'token');
    let token = 'one';
    const seen = new Set<unknown>();
    fake.instead = (request, response) => {
      const given = request.headers['x-consul-token'];
      seen.add(given);
      if (given === token) return false;
      response.statusCode = 403;
      response.end('ACL not found');
      return true;
    };
    await writeFile(tokenFile, 'one\n');
    const { reason, removed } = started(url, { credentials: { tokenFile } });
    await expect.poll(reason).toBe('answering');
    // As while somebody replaces it.
    await writeFile(tokenFile, '');
    token = 'two';
    await expect.poll(reason).toBe('refused-rights');
    await writeFile(tokenFile, 'two\n');
    await expect.poll(reason).toBe('answering');
    expect([...seen]).toEqual(['one', 'two']);
    expect(removed()).toEqual([]);
  });

  it('is asked for the token in the datacenter that it shows, because a token may be known only there', async () => {
    const { fake, url } = await fakeConsul();
    fake.instead = (request, response) => {
      if (request.url !== '/v1/acl/token/self') return false;
      response.statusCode = 403;
      response.end('ACL not found');
      return true;
    };
    const { reason } = started(url, { datacenter: 'dc2', credentials: { token: 'of-dc2' } });
    await expect.poll(reason).toBe('answering');
  });

  it('removes nothing with a filtered list, and a driver that starts with one reports nothing', async () => {
    const { fake, url } = await fakeConsul();
    const { reason, removed } = started(url);
    await expect.poll(reason).toBe('answering');
    fake.headers = { 'x-consul-results-filtered-by-acls': 'true' };
    fake.ids = [];
    fake.index += 1;
    await expect.poll(reason).toBe('refused-rights');
    const late = started(url);
    await expect.poll(late.reason).toBe('refused-rights');
    expect(late.changes).toEqual([]);
    expect(removed()).toEqual([]);
    fake.headers = {};
    fake.ids = ['a', 'b'];
    await expect.poll(reason).toBe('answering');
    expect(removed()).toEqual([]);
  });

  it('is not trusted if it shows nothing without a token', async () => {
    const { fake, url } = await fakeConsul();
    fake.headers = { 'x-consul-default-acl-policy': 'deny' };
    fake.ids = [];
    const without = started(url);
    await expect.poll(without.reason).toBe('refused-rights');
    expect(without.changes).toEqual([]);
    const withToken = started(url, { credentials: { token: 't' } });
    await expect.poll(withToken.reason).toBe('answering');
  });

  it('needs no token if access control is off, whatever the default policy would be', async () => {
    const { fake, url } = await fakeConsul();
    fake.headers = { 'x-consul-default-acl-policy': 'deny' };
    fake.instead = (request, response) => {
      if (request.url !== '/v1/acl/token/self') return false;
      response.statusCode = 401;
      response.end('ACL support disabled');
      return true;
    };
    const { reason, changes } = started(url);
    await expect.poll(reason).toBe('answering');
    expect(changes[0]?.instances).toHaveLength(2);
  });

  it('removes nothing if it hides everything from callers without a token, its own servers included', async () => {
    const { fake, url } = await fakeConsul();
    const own = { ID: 'consul', Service: 'consul', Port: 8300, ModifyIndex: 1 };
    let isOpen = true;
    fake.instead = (request, response) => {
      if (request.url?.startsWith('/v1/health/service/consul?') !== true) return false;
      response.setHeader('x-consul-index', '1');
      response.end(JSON.stringify(isOpen ? [{ Node: { Node: 'server' }, Service: own }] : []));
      return true;
    };
    const { reason, removed } = started(url);
    await expect.poll(reason).toBe('answering');
    const { ids } = fake;
    isOpen = false;
    fake.ids = [];
    fake.index += 1;
    await expect.poll(reason).toBe('refused-rights');
    isOpen = true;
    fake.ids = ids;
    fake.index += 1;
    await expect.poll(reason).toBe('answering');
    expect(removed()).toEqual([]);
  });
});
