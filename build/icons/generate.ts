// Generates the icons: every tray state as SVG and PNG, and the application icon as PNG, ICO and ICNS.
// Run it by hand after changing a shape. The results are committed, so that a build needs no browser.

import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { chromium, type Page } from 'playwright';
import { bmpFile, icnsFile, icoFile } from './containers.ts';
import { inks, traySvg, trayShapes, type Variant } from './shapes.ts';
import { signSvgs } from './signs.ts';

const folder = fileURLToPath(new URL('.', import.meta.url));
const out = `${folder}generated`;

/** A tray's icon has 16 points; dense screens take the file with `@2x`. */
const traySize = 16;
const appSizes = [16, 24, 32, 48, 64, 128, 256, 512, 1024] as const;

const executablePath = process.env.CHROMIUM_PATH;
const browser = await chromium.launch(executablePath === undefined ? {} : { executablePath });
try {
  const page = await browser.newPage();
  await rm(out, { recursive: true, force: true });
  await mkdir(`${out}/tray`, { recursive: true });
  for (const [name, sign] of signSvgs) {
    await writeFile(`${out}/tray/${name}.png`, await draw(page, sign, traySize));
    await writeFile(`${out}/tray/${name}@2x.png`, await draw(page, sign, 2 * traySize));
  }
  for (const state of Object.keys(trayShapes)) {
    for (const variant of Object.keys(inks) as Variant[]) {
      const svg = traySvg(state, variant);
      const name = `${out}/tray/${state}-${variant}`;
      await writeFile(`${name}.png`, await draw(page, svg, traySize));
      await writeFile(`${name}@2x.png`, await draw(page, svg, 2 * traySize));
    }
  }
  const svg = await readFile(`${folder}../../renderer/icon.svg`, 'utf8');
  const pictures = new Map<number, Buffer>();
  for (const size of appSizes) {
    const picture = await draw(page, svg, size);
    pictures.set(size, picture);
    await writeFile(`${out}/icon-${size}.png`, picture);
  }
  await writeFile(`${out}/icon.ico`, icoFile(pictures));
  await writeFile(`${out}/icon.icns`, icnsFile(pictures));
  await writeFile(`${out}/installer-sidebar.bmp`, await drawSidebar(page, svg));
} finally {
  await browser.close();
}

async function draw(page: Page, svg: string, size: number): Promise<Buffer> {
  await page.setViewportSize({ width: size, height: size });
  const url = `data:image/svg+xml;base64,${Buffer.from(svg).toString('base64')}`;
  await page.setContent(
    `<style>*{margin:0}img{display:block}</style><img width="${size}" height="${size}" src="${url}">`,
  );
  await page.evaluate("document.querySelector('img').decode()");
  return page.screenshot({ omitBackground: true });
}

/** The picture beside the last page of Windows' installer, in the size and format that NSIS wants. */
async function drawSidebar(page: Page, svg: string): Promise<Buffer> {
  const [width, height] = [164, 314];
  const colours = await page.evaluate<number[]>(`(async () => {
    const image = new Image();
    image.src = 'data:image/svg+xml;base64,${Buffer.from(svg).toString('base64')}';
    await image.decode();
    const canvas = new OffscreenCanvas(${width}, ${height}).getContext('2d');
    // The background colour of the icon.
    canvas.fillStyle = '#0b5cad';
    canvas.fillRect(0, 0, ${width}, ${height});
    canvas.drawImage(image, 22, 97, 120, 120);
    return [...canvas.getImageData(0, 0, ${width}, ${height}).data];
  })()`);
  return bmpFile(width, height, colours);
}
