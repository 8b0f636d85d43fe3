// An update feed on loopback, as electron-builder's generic provider lays it out.

import { hash } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { stringify } from 'yaml';

export interface UpdateFeed {
  readonly url: string;
  /** The paths that were asked for. */
  readonly requests: readonly string[];
  /** How the package is sent. By default, whole. */
  send: (response: ServerResponse, content: Buffer) => void;
  publish(version: string, content: Buffer): void;
  close(): Promise<void>;
}

export async function startUpdateFeed(): Promise<UpdateFeed> {
  const requests: string[] = [];
  let release: { readonly version: string; readonly content: Buffer } | undefined;
  const server = createServer((request, response) => {
    const [name = ''] = (request.url ?? '').split('?');
    requests.push(name);
    if (release === undefined) {
      response.writeHead(404).end();
      return;
    }
    const { version, content } = release;
    if (!name.endsWith('.yml')) {
      feed.send(response.writeHead(200, { 'content-length': content.length }), content);
      return;
    }
    const facts = { sha512: hash('sha512', content, 'base64'), size: content.length };
    const files = ['AppImage', 'deb'].map((form) => ({
      url: `syncer-${version}-${process.arch}.${form}`,
      ...facts,
    }));
    response.end(stringify({ version, files }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const feed: UpdateFeed = {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/syncer`,
    requests,
    send: (response, content) => void response.end(content),
    publish: (version, content) => void (release = { version, content }),
    async close() {
      server.closeAllConnections();
      await server[Symbol.asyncDispose]();
    },
  };
  return feed;
}
