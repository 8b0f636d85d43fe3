import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { inventoryOf } from './inventory.ts';

it('lists the declared files without their content, and changes none', () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'syncer-inventory-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const files = {
    'notes.txt': '',
    'site.json': '{"clusterName":"a"}',
    'state.db-wal': '',
    'tokens.json': 'secret',
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(dataDir, name), text);
  const inventory = inventoryOf(dataDir);
  expect(inventory).toMatchObject([
    { name: 'site.json', owner: 'site', state: 'ok' },
    { name: 'state.db-wal', owner: 'site' },
    { name: 'tokens.json', owner: 'machine', state: 'damaged', bytes: 6 },
  ]);
  expect(JSON.stringify(inventory)).not.toContain('secret');
  expect(readdirSync(dataDir).sort()).toEqual(Object.keys(files));
});
