/** The docs site: the Markdown of docs/, built by VitePress with `npm run docs`. */
import { join } from 'node:path'
import { defineConfig } from 'vitepress'
import { anchorsOf } from '../../tools/check/src/rules/markdown-links.ts'
import { readContents, sidebarOf } from './contents.ts'
import { renderDiagrams, repository, rewriteLinks, sitePathOf } from './markdown.ts'
import { searchOptions } from './search.ts'

const docs = join(import.meta.dirname, '..')
const contents = readContents(docs)

export default defineConfig({
  title: 'Nodosum',
  description: 'Turn N copies of a Node.js app into one cluster. No broker.',
  // GitHub Pages serves the site under the name of the repository.
  base: '/nodosum/',
  cacheDir: 'node_modules/.cache/vitepress',
  rewrites: sitePathOf,
  // The search index is one chunk, which loads when the search box opens.
  vite: { build: { chunkSizeWarningLimit: 2_000 } },
  markdown: {
    // Pages must read the same on GitHub: the same anchors, and no syntax that only VitePress knows.
    anchor: { slugify: (title) => anchorsOf([title]).join('') },
    attrs: false,
    emoji: false,
    config: (md) => {
      rewriteLinks(md, docs)
      renderDiagrams(md)
    },
  },
  themeConfig: {
    nav: contents
      .filter(({ title }) => ['Guide', 'Production', 'Reference'].includes(title))
      .map(({ title, entries: [first] }) => ({ text: title, link: `/${first?.path}` })),
    sidebar: sidebarOf(docs, contents),
    outline: [2, 3],
    socialLinks: [{ icon: 'github', link: repository }],
    editLink: { pattern: `${repository}/blob/main/docs/:path`, text: 'View this page on GitHub' },
    search: { provider: 'local', options: searchOptions(contents) },
  },
})
