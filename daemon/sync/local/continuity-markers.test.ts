import { expect, it } from 'vitest';
import { ContinuityMarkers } from './continuity-markers.ts';

it('recalls markers whose keys have line breaks, as those of a Nacos do', () => {
  const witnesses = ['copy public\nDEFAULT_GROUP\norders\n1', '7 a/1', 'copy \n\n a\n'];
  const saved = new Map<string, string>();
  const store = { putState: (key: string, value?: string) => void saved.set(key, value ?? '') };
  const markers = new ContinuityMarkers({ witnesses: () => witnesses }, store);
  markers.save(3);
  expect(markers.recall(saved, [], 2).witnesses).toEqual(witnesses);
});
