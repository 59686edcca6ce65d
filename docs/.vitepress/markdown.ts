/** Adapts Markdown that is written for GitHub to the site. */
import { statSync } from 'node:fs'
import { join, posix } from 'node:path'
import type { MarkdownEnv, MarkdownRenderer } from 'vitepress'

export const repository = 'https://github.com/nodosum/nodosum'

/** A README is the index page of its folder. */
export function sitePathOf(page: string): string {
  return page.replace(/(^|\/)README\.md$/, '$1index.md')
}

/**
 * Returns the site's link for a page of docs/, and the repository's URL for any other file or folder.
 *
 * @param path relative to docs/
 * @throws if the path is not a page and does not exist
 */
export function siteLinkOf(docs: string, path: string): string {
  const file = posix.join('docs', path)
  if (/^docs\/.*\.md$/.test(file)) return sitePathOf(file.slice('docs'.length))
  const kind = statSync(join(docs, path)).isDirectory() ? 'tree' : 'blob'
  return `${repository}/${kind}/main/${file}`
}

/** Applies `siteLinkOf` to every relative link. */
export function rewriteLinks(md: MarkdownRenderer, docs: string): void {
  md.core.ruler.push('site-links', ({ tokens, env }) => {
    const folder = posix.dirname((env as Partial<MarkdownEnv>).relativePath ?? '')
    for (const token of tokens.flatMap(({ children }) => children ?? [])) {
      const href = token.type === 'link_open' ? token.attrGet('href') : null
      const [, path, anchor = ''] = /^([^:#]+)(#.*)?$/.exec(href ?? '') ?? []
      if (path === undefined) continue
      token.attrSet('href', siteLinkOf(docs, posix.join(folder, path)) + anchor)
    }
  })
}

/** Turns each Mermaid block into an element that theme/diagrams.ts fills in the browser. */
export function renderDiagrams(md: MarkdownRenderer): void {
  md.core.ruler.push('diagrams', ({ tokens }) => {
    for (const token of tokens) {
      if (token.type !== 'fence' || token.info !== 'mermaid') continue
      token.type = 'html_block'
      token.content = `<div data-diagram="${encodeURIComponent(token.content)}"></div>\n`
    }
  })
}
