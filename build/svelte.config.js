import { vitePreprocess } from '@sveltejs/vite-plugin-svelte';

/**
 * Bits UI has one `style` attribute in its templates, which the content security policy forbids. A directive is set by script.
 * @type {import('svelte/compiler').PreprocessorGroup}
 */
const styleAsDirective = {
  name: 'style-as-directive',
  markup: ({ content, filename = '' }) =>
    filename.includes('bits-ui')
      ? { code: content.replaceAll('style="display: contents;"', 'style:display="contents"') }
      : undefined,
};

export default {
  preprocess: [styleAsDirective, vitePreprocess()],
  compilerOptions: { runes: true },
};
