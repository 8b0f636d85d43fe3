import { expect, it, onTestFinished, vi } from 'vitest';
import { download } from './download.ts';

it('stops a download that has no end', async () => {
  const chunk = new Uint8Array(16 * 1024 * 1024);
  const body = new ReadableStream<Uint8Array>({ pull: (stream) => stream.enqueue(chunk) });
  const fetch = vi.spyOn(globalThis, 'fetch').mockResolvedValue(new Response(body));
  onTestFinished(() => fetch.mockRestore());
  const { signal } = new AbortController();
  await expect(download(new URL('http://127.0.0.1/all.sql'), signal)).rejects.toMatchObject({
    code: 'import.too-large',
  });
});
