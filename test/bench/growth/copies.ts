// The first import into a lab at the usual size, and at ten times as many copies and services.

import type { BenchContext, Figure } from '../bench.ts';
import { measureImport } from '../import/measure.ts';
import { startCountingLab } from '../leases/counting-lab.ts';
import { round } from '../statistics.ts';

const usualServices = { full: 5_000, quick: 200 };
const instancesPerService = 6;

export async function growthOfCopies(context: BenchContext) {
  const services = usualServices[context.quick ? 'quick' : 'full'];
  const usual = await importInto(context, services);
  const large = await importInto(context, 10 * services);
  const figure = (what: string, unit: string, field: keyof typeof usual.perCopy): Figure => ({
    name: `import of ${sizeOf(large)}, ${what} per copy`,
    unit,
    measured: large.perCopy[field],
    limit: { of: sizeOf(usual), value: usual.perCopy[field] },
    goal: { timesLimit: 1.2 },
  });
  return {
    imports: [usual, large],
    figures: [
      figure('time', 'ms', 'ms'),
      figure('processor time', 'ms', 'processorMs'),
      figure('most memory', 'KB', 'rssPeakKb'),
    ],
  };
}

async function importInto(context: BenchContext, services: number) {
  await using lab = await startCountingLab();
  const measured = await measureImport(context, lab, { services, instancesPerService });
  const { instances: copies, seconds, rssPeakMb } = measured;
  return {
    copies,
    services,
    seconds: round(seconds),
    rssPeakMb,
    perCopy: {
      ms: round((seconds * 1000) / copies, 3),
      processorMs: round(measured.cpuMs / copies, 3),
      labProcessorMs: round(measured.registryCpuMs / copies, 3),
      rssPeakKb: round((rssPeakMb * 1024) / copies),
    },
  };
}

function sizeOf({ copies, services }: { copies: number; services: number }): string {
  return `${copies.toLocaleString('en')} copies of ${services.toLocaleString('en')} services`;
}
