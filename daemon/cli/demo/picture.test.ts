import { expect, it } from 'vitest';
import stringWidth from 'string-width';
import { createTranslator } from '../../../proto/text/translate.ts';
import { createStyle } from '../style.ts';
import { demoPicture } from './picture.ts';

const site = (cluster: string) => ({ cluster, url: 'http://127.0.0.1:65535', native: 12 });

it.each(['en', 'zh-CN'] as const)('fits a terminal of 80×24, and cuts nothing, %s', (locale) => {
  const step = {
    kind: 'properties',
    instance: 'payment-shanghai-123',
    service: 'payment',
    timeMs: 0,
  } as const;
  const steps = Array.from({ length: 40 }, () => ({
    ...step,
    from: 'shanghai',
    to: 'beijing',
    delayMs: 1_234,
  }));
  const style = createStyle({ isTerminal: false, environment: {} });
  const t = createTranslator(locale);
  const notes = [t('cli.demo.cut'), t('cli.demo.method'), t('cli.demo.keys', { cut: 'true' })];
  const size = { columns: 80, rows: 24 };
  const lines = demoPicture([site('beijing'), site('shanghai')], steps, notes, t, style, size);
  expect(lines.length).toBeLessThanOrEqual(24);
  for (const line of lines) {
    expect(stringWidth(line)).toBeLessThan(80);
    expect(line).not.toContain('…');
  }
});
