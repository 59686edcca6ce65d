import { existsSync } from 'node:fs'
import { join, posix } from 'node:path'
import type { Problem, Rule } from '../rule.ts'
import type { SourceTree } from '../source-tree.ts'

interface Link {
  readonly file: string
  readonly line: number
  /** The link as it is written. */
  readonly target: string
  /** The file that it points to, relative to the repository. */
  readonly page: string
  readonly anchor: string | undefined
}

/** Relative Markdown links point to existing files, and their anchors to existing headings. */
export const markdownLinks: Rule = { name: 'links between pages', check }

function check(tree: SourceTree): Problem[] {
  const anchors = new Map<string, readonly string[]>()
  return tree.files
    .filter((file) => file.endsWith('.md'))
    .flatMap((file) => linksOf(tree, file))
    .flatMap((link) => {
      const message = brokenLink(tree, link, anchors)
      return message === undefined ? [] : [{ file: link.file, line: link.line, message }]
    })
}

function linksOf(tree: SourceTree, file: string): Link[] {
  const links: Link[] = []
  let isCode = false
  tree
    .read(file)
    .split('\n')
    .forEach((text, index) => {
      if (/^\s*```/.test(text)) isCode = !isCode
      if (isCode) return
      for (const [, target = ''] of text.replaceAll(/`[^`]*`/g, '').matchAll(/\]\(([^)\s]+)\)/g)) {
        const [path = '', anchor] = target.split('#')
        const page = pageAt(path, file)
        if (page !== undefined) links.push({ file, line: index + 1, target, page, anchor })
      }
    })
  return links
}

function pageAt(path: string, from: string): string | undefined {
  if (/^[a-z]+:/.test(path)) return undefined
  return path === '' ? from : posix.join(posix.dirname(from), path)
}

/** @param anchors a cache by page, because thousands of links point to a few long pages */
function brokenLink(
  tree: SourceTree,
  { target, page, anchor }: Link,
  anchors: Map<string, readonly string[]>,
): string | undefined {
  if (!existsSync(join(tree.root, page))) return `${target} does not exist`
  if (anchor === undefined || !page.endsWith('.md')) return undefined
  if (!anchors.has(page)) {
    const titles = [...tree.read(page).matchAll(/^#+ (.*)$/gm)].map(([, title = '']) => title)
    anchors.set(page, anchorsOf(titles))
  }
  return anchors.get(page)?.includes(anchor) ? undefined : `${page} has no heading #${anchor}`
}

/** The anchors that GitHub generates for a page's headings. Duplicates get a numeric suffix. */
export function anchorsOf(titles: readonly string[]): string[] {
  const seen = new Map<string, number>()
  return titles.map((title) => {
    const plain = title.toLowerCase().replaceAll(/[^\p{Letter}\p{Number}\s_-]/gu, '')
    const slug = plain.trim().replaceAll(/\s/g, '-')
    const earlier = seen.get(slug) ?? 0
    seen.set(slug, earlier + 1)
    return earlier === 0 ? slug : `${slug}-${earlier}`
  })
}
