import type { Problem } from '../rule.ts'
import { siteOnlyLinks } from '../rules/markdown-links.ts'
import { SourceTree } from '../source-tree.ts'
import { isSiteOnly } from './site-pages.ts'

/** Checks the links to and from the uncommitted pages, without writing them. */
export function checkSitePages(
  tree: SourceTree,
  pages: ReadonlyMap<string, string>,
): readonly Problem[] {
  return siteOnlyLinks.check(new GeneratedTree(tree, pages))
}

/** The checkout as it would be after the pages have been written. */
class GeneratedTree extends SourceTree {
  override readonly files: readonly string[]
  readonly #pages: ReadonlyMap<string, string>

  constructor({ root, files }: SourceTree, pages: ReadonlyMap<string, string>) {
    super(root)
    this.files = [...new Set([...files.filter((file) => !isSiteOnly(file)), ...pages.keys()])]
    this.#pages = pages
  }

  override read(file: string): string {
    return this.#pages.get(file) ?? super.read(file)
  }
}
