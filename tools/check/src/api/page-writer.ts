/** Renders the API reference as Markdown: headings, comments, declarations and cross-links. */
import ts from 'typescript'
import { anchorsOf } from '../rules/markdown-links.ts'
import { commentOf } from './comment.ts'
import { DeclarationPrinter } from './declaration.ts'

/** The content of one heading. */
export interface Item {
  readonly title: string
  /** Null for a member that is listed outside its interface. */
  readonly symbol: ts.Symbol | null
  readonly declarations: readonly ts.Declaration[]
}

export interface Section {
  readonly title: string
  readonly items: readonly Item[]
}

export class PageWriter {
  readonly #printer: DeclarationPrinter
  readonly #pages: ReadonlyMap<string, readonly Section[]>
  /** The page and anchor of each item. */
  readonly #anchors = new Map<Item, readonly [page: string, anchor: string]>()
  readonly #items = new Map<ts.Symbol, Item>()
  readonly #apart = new Set<ts.Node>()

  /** @param names the public name of each exported symbol */
  constructor(
    checker: ts.TypeChecker,
    names: ReadonlyMap<ts.Symbol, string>,
    pages: ReadonlyMap<string, readonly Section[]>,
  ) {
    this.#printer = new DeclarationPrinter(checker, names, this.#apart)
    this.#pages = pages
    for (const [page, sections] of pages) {
      const headings = sections.flatMap((section) => [section, ...section.items])
      const anchors = anchorsOf([titleOf(page), ...headings.map(({ title }) => title)])
      for (const [index, heading] of headings.entries()) {
        if (!('declarations' in heading)) continue
        this.#anchors.set(heading, [page, anchors[index + 1] ?? ''])
        if (heading.symbol !== null) this.#items.set(heading.symbol, heading)
        else for (const declaration of heading.declarations) this.#apart.add(declaration)
      }
    }
  }

  write(): Map<string, string> {
    return new Map([...this.#pages.keys()].map((page) => [`docs/api/${page}.md`, this.#page(page)]))
  }

  #page(page: string): string {
    const sections = this.#pages.get(page) ?? []
    const rows = sections.map(({ title, items }) => {
      const links = items.map((item) => this.#link(item, page))
      return `| ${title} | ${links.join(', ')} |`
    })
    const others = [...this.#pages.keys()].flatMap((name) =>
      name === page ? [] : [`[${name}](${name}.md)`],
    )
    return `# ${titleOf(page)}

Generated from the types and their comments: \`npm run reference\`. [The guide](../../packages/${page}/README.md)
shows how to use it. Other packages: ${others.join(', ')}.

| | |
| --- | --- |
${rows.join('\n')}
${sections.map((section) => this.#section(section, page)).join('')}`
  }

  #section({ title, items }: Section, page: string): string {
    return `\n## ${title}\n${items.map((item) => this.#item(item, page)).join('')}`
  }

  #item(item: Item, page: string): string {
    const comments = item.declarations.map(commentOf).filter((comment) => comment !== '')
    const isOne = comments.length === 1
    const uses = new Set<ts.Symbol>()
    const texts = item.declarations.map((each) => this.#print(each, !isOne, uses))
    // Unexported types are shown with the declaration that uses them.
    const isValue = item.declarations.some(ts.isVariableDeclaration)
    for (const symbol of uses) {
      if (isValue || !this.#printer.isInternal(symbol)) continue
      for (const each of symbol.declarations ?? []) texts.push(this.#print(each, true, uses))
    }
    const named = [...uses].map((symbol) => this.#items.get(symbol))
    const links = [...new Set([...named, ...this.#membersOf(item)])]
      .filter((used) => used !== undefined && used !== item)
      .map((used) => this.#link(used as Item, page))
    return [
      `\n### ${item.title}\n`,
      ...(isOne ? [`${comments[0]}\n`] : []),
      `\`\`\`ts\n${texts.join('\n\n')}\n\`\`\`\n`,
      ...(links.length > 0 ? [`See ${links.toSorted().join(', ')}.\n`] : []),
    ].join('\n')
  }

  /** The members that have their own heading. */
  #membersOf({ symbol }: Item): Item[] {
    const members = (symbol?.declarations ?? []).filter(ts.isInterfaceDeclaration)
    const apart = new Set<ts.Node>(members.flatMap((each) => [...each.members]))
    return [...this.#anchors.keys()].filter(
      (item) => item.symbol === null && item.declarations.some((each) => apart.has(each)),
    )
  }

  #print(declaration: ts.Declaration, withComment: boolean, uses: Set<ts.Symbol>): string {
    const printed = this.#printer.print(declaration, withComment)
    for (const symbol of printed.uses) uses.add(symbol)
    return printed.text
  }

  #link(item: Item, from: string): string {
    const [page, anchor] = this.#anchors.get(item) ?? ['', '']
    return `[${item.title}](${page === from ? '' : `${page}.md`}#${anchor})`
  }
}

function titleOf(page: string): string {
  return `API of ${page === 'nodosum' ? '' : '@nodosum/'}${page}`
}
