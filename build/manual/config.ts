// The configuration of VitePress. Help shows the site under the window's content security policy
// (main/window/page-scheme.ts), so a page must not have inline scripts or styles.

import { fileURLToPath } from 'node:url';
import type { DefaultTheme, MarkdownOptions, UserConfig } from 'vitepress';
import { createTranslator, type Locale } from '../../proto/text/translate.ts';
import { anchorOf, readPages } from './pages.ts';
import { sidebarOf } from './sidebar.ts';

const pages = readPages(fileURLToPath(new URL('../..', import.meta.url)));

function languageOf(locale: Locale, label: string) {
  const t = createTranslator(locale);
  const themeConfig: DefaultTheme.Config = {
    sidebar: sidebarOf(pages, locale),
    outline: { label: t('desktop.manual.outline') },
    docFooter: { prev: t('desktop.manual.previous'), next: t('desktop.manual.next') },
    sidebarMenuLabel: t('desktop.manual.contents'),
    returnToTopLabel: t('desktop.manual.top'),
    skipToContentLabel: t('desktop.manual.skip'),
    langMenuLabel: t('desktop.manual.language'),
    mobileMenuLabel: t('desktop.manual.menu'),
    extraMenuLabel: t('desktop.manual.menu'),
    darkModeSwitchLabel: t('desktop.manual.dark'),
    darkModeSwitchTitle: t('desktop.manual.dark'),
    lightModeSwitchTitle: t('desktop.manual.light'),
    notFound: {
      title: t('desktop.manual.not-found'),
      quote: t('desktop.manual.not-found-remedy'),
      linkText: t('desktop.manual.contents'),
      linkLabel: t('desktop.manual.contents'),
    },
  };
  const codeCopyButton = {
    tooltipText: t('desktop.manual.copy'),
    copiedText: t('desktop.manual.copied'),
  };
  const description = t('package.description');
  return { label, lang: locale, description, themeConfig, markdown: { codeCopyButton } };
}

function searchTextsOf(locale: Locale): DefaultTheme.LocalSearchOptions {
  const t = createTranslator(locale);
  return {
    translations: {
      button: {
        buttonText: t('desktop.manual.search'),
        buttonAriaLabel: t('desktop.manual.search'),
      },
      modal: {
        displayDetails: t('desktop.manual.excerpts'),
        resetButtonTitle: t('desktop.manual.clear'),
        backButtonTitle: t('desktop.manual.close'),
        noResultsText: t('desktop.manual.none'),
        footer: {
          selectText: t('desktop.manual.open'),
          navigateText: t('desktop.manual.choose'),
          closeText: t('desktop.manual.close'),
        },
      },
    },
  };
}

const betweenChinese = /[\p{scx=Han}，；：）]\n[\p{scx=Han}（]/u;

const markdown: MarkdownOptions = {
  // `<name>`, `{a}` and `:100:` are plain text in the manual.
  html: false,
  component: false,
  attrs: false,
  emoji: false,
  linkify: false,
  anchor: { slugify: anchorOf },
  // Help may not open windows. It passes a navigation on to the browser.
  externalLinks: { target: '_self' },
  config(md) {
    // A browser shows a line break as a space, which Chinese does not have between words.
    md.renderer.rules.softbreak = (tokens, at) =>
      betweenChinese.test(`${tokens[at - 1]?.content}\n${tokens[at + 1]?.content}`) ? '' : '\n';
    md.core.ruler.push('alignment', ({ tokens }) => {
      for (const token of tokens) {
        const style = token.attrGet('style');
        if (style !== null) token.attrs = [['class', style.replace('text-align:', 'align-')]];
      }
    });
  },
  // Each colour is the name of a class in renderer/manual/manual.css.
  theme: {
    name: 'classes',
    settings: [
      { scope: 'comment', settings: { foreground: 'code-comment' } },
      { scope: 'entity.name', settings: { foreground: 'code-name' } },
      { scope: 'string.quoted', settings: { foreground: 'code-string' } },
    ],
  },
  codeTransformers: [
    {
      pre({ properties }) {
        delete properties.style;
      },
      span({ properties }) {
        properties.class = /code-\w+/.exec(String(properties.style))?.[0];
        delete properties.style;
      },
    },
  ],
};

export const config: UserConfig<DefaultTheme.Config> = {
  title: 'ServiceCenter Syncer',
  locales: { root: languageOf('en', 'English'), 'zh-CN': languageOf('zh-CN', '简体中文') },
  markdown,
  // Each of these three removes an inline style.
  appearance: { disableTransition: false },
  contentProps: {},
  transformHtml: (html) => html.replace(' style="--vp-vh:0px;"', ''),
  router: { prefetchLinks: false },
  // Functions in here are copied into the page as text, so they cannot use anything around them.
  themeConfig: {
    logo: '/icon.svg',
    // Anchors differ between the languages, and the protocols exist only in English.
    i18nRouting: (_, { data }, target) =>
      (target === 'root' ? '/' : `/${target}/`) +
      data.relativePath.replace(/^zh-CN\/|^protocols\/.*/, '').replace(/\.md$/, '.html'),
    search: {
      // It splits Chinese into words with Intl.Segmenter.
      provider: 'local',
      options: {
        detailedView: true,
        locales: { root: searchTextsOf('en'), 'zh-CN': searchTextsOf('zh-CN') },
        miniSearch: {
          // A Chinese keyboard may type Latin letters in full width.
          options: { processTerm: (term) => term.normalize('NFKC').toLowerCase() },
          searchOptions: { combineWith: 'AND' },
        },
        // The protocols are for developers.
        _render: (text, env, md) =>
          env.relativePath.startsWith('protocols/') ? '' : md.renderAsync(text, env),
      },
    },
  },
  vite: {
    logLevel: 'warn',
    build: {
      target: 'es2024',
      // Also tells the SBOM which npm packages the site includes.
      license: { fileName: 'licenses.md' },
      assetsInlineLimit: 0,
      reportCompressedSize: false,
      // The search indexes are large, and only loaded for a search.
      chunkSizeWarningLimit: 2_000,
    },
  },
};
