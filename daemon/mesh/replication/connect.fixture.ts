// The two sessions of a stream, without a network.

import { vi } from 'vitest';
import type { ExportSource, ImportSink } from '../../model/records.ts';
import type { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { ExporterSession } from './exporter-session.ts';
import * as codec from './frame-codec.ts';
import type { ExporterFrame } from './frames.ts';
import { HeartbeatPolicy, type Liveness } from './heartbeat-policy.ts';
import { ImporterSession } from './importer-session.ts';
import { defaultLimits as limits } from './limits.ts';
import { newFigures } from './stream-figures.ts';

/** Returns the frames of the exporter, as they are sent. Nothing arrives while `isCut`. */
export function connect(
  clock: VirtualClock,
  source: ExportSource,
  sink: ImportSink,
  {
    site = 'b',
    liveness = 'transport',
    isCut,
  }: { site?: string; liveness?: Liveness; isCut?: () => boolean } = {},
) {
  const frames: ExporterFrame[] = [];
  const policy = new HeartbeatPolicy(liveness, limits, () => 1);
  const common = { clock, limits, policy, node: 'n', registry: '', via: 'pull' } as const;
  const exporter: ExporterSession = new ExporterSession({
    ...common,
    source,
    figures: newFigures(),
    admit: () => undefined,
    port: {
      end: vi.fn(),
      send(frame) {
        frames.push(frame);
        const bytes = codec.encodeExporterFrame(frame);
        if (isCut?.() !== true)
          clock.after(1, () => importer.receive(codec.decodeExporterFrame(bytes)));
        return true;
      },
    },
  });
  const importer = new ImporterSession({
    ...common,
    sink,
    cluster: site,
    wantedRegistry: '',
    figures: newFigures(),
    port: {
      end: vi.fn(),
      send(frame) {
        const bytes = codec.encodeImporterFrame(frame);
        if (isCut?.() !== true)
          clock.after(1, () => exporter.receive(codec.decodeImporterFrame(bytes)));
      },
    },
  });
  exporter.start();
  importer.start();
  clock.advance(5_000);
  return frames;
}
