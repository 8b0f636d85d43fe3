// Bundles the page into dist/renderer. Assets are relative, because the same files are served by
// the desktop shell's own scheme and by the daemon's web server.

import { fileURLToPath } from 'node:url';
import { svelte } from '@sveltejs/vite-plugin-svelte';
import { defineConfig } from 'vite';
import { webHelp } from './manual/web-help.ts';

const root = fileURLToPath(new URL('../renderer', import.meta.url));

export default defineConfig({
  root,
  base: './',
  plugins: [
    svelte({ configFile: fileURLToPath(new URL('svelte.config.js', import.meta.url)) }),
    webHelp(fileURLToPath(new URL('..', import.meta.url))),
  ],
  build: {
    outDir: '../dist/renderer',
    emptyOutDir: true,
    target: 'es2024',
    // The SBOM reads from them which npm packages the page includes. They are not shipped.
    sourcemap: 'hidden',
    // The font's licence, like most others, must accompany it.
    license: { fileName: 'licenses.md' },
    // Inlined assets would need `data:` in more places of the content security policy.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    // Only scripts are deferred (renderer/PageView.svelte): the styles are small.
    cssCodeSplit: false,
    // `npm run bench -- page:bundle` judges the size.
    chunkSizeWarningLimit: 2_000,
    rolldownOptions: {
      // Compiles only the components of Bits UI that are used.
      experimental: { lazyBarrel: true },
      checks: { bundlerTimings: false },
    },
  },
});
