/** Configures VitePress's local search, which runs in the browser and needs no service. */
import type { DefaultTheme } from 'vitepress'
import type { Section } from './contents.ts'

export function searchOptions(contents: readonly Section[]): DefaultTheme.LocalSearchOptions {
  const entries = contents.flatMap((section) => section.entries)
  return {
    // Each row of the table of contents is indexed as a section of its page, without an anchor.
    _render: async (source, env, md) => {
      if (env.relativePath === 'README.md') return ''
      const html = await md.renderAsync(source, env)
      const entry = entries.find(({ path }) => path === env.relativePath)
      if (entry === undefined) return html
      const heading = md.renderInline(`${entry.title}: ${entry.topics}`).replaceAll(/<.*?>/g, '')
      return `<h1>${heading}<a href="#"></a></h1>\n${html}`
    },
    miniSearch: {
      searchOptions: {
        combineWith: 'AND',
        // VitePress sends functions to the browser as text, so they cannot use outer variables.
        // Short words tolerate no typos: otherwise "RPC" finds "gRPC", and "lock" finds "clock".
        fuzzy: (term) => (term.length > 5 ? 0.2 : false),
        // Rows of the table of contents rank above sections, and the manual above the reference.
        boostDocument: (id: string) => {
          const rowBoost = id.includes('#') ? 1 : 4
          if (/^\/(start|guide|recipes|production)\//.test(id)) return 4 * rowBoost
          return /^\/(runbooks|troubleshooting)/.test(id) ? 2 * rowBoost : rowBoost
        },
      },
    },
  }
}
