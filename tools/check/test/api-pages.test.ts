import { describe, expect, it } from 'vitest'
import { apiPages } from '../src/api/api-pages.ts'
import { fixtureTree } from './fixture-tree.ts'

const manifest = JSON.stringify({
  name: '@nodosum/tea',
  exports: { '.': { 'nodosum-source': './src/index.ts' } },
})

/** Generates the reference page and its problems for a package with this module. */
function referenceOf(module: string, index = "export * from './tea.ts'\n") {
  const tree = fixtureTree({
    'packages/tea/package.json': manifest,
    'packages/tea/src/index.ts': index,
    'packages/tea/src/tea.ts': module,
  })
  const { pages, problems } = apiPages(tree)
  const page = pages.get('docs/api/tea.md') ?? ''
  const blocks = [...page.matchAll(/^```ts\n([\s\S]*?)\n```$/gm)].map(([, code]) => code)
  return { page, blocks, problems }
}

describe('the API reference', () => {
  it('marks deprecated exports and names their replacement', () => {
    const { page, problems } = referenceOf(
      '/** @deprecated Use `cupsMax`. */\nexport const cups = 4\n',
    )
    expect(page).toContain('**Deprecated.** Use `cupsMax`.')
    expect(problems).toEqual([])
  })

  it('omits internal entries', () => {
    const { pages, problems } = apiPages(
      fixtureTree({
        'packages/tea/package.json': manifest.replace('"."', '"./internal"'),
        'packages/tea/src/index.ts': 'export const sieve = 1\n',
      }),
    )
    expect([...pages.values()].join()).not.toContain('sieve')
    expect(problems).toEqual([])
  })

  it('shows only the public parts of a class', () => {
    const { blocks } = referenceOf(`interface Leaf { readonly age: number }

/** Holds tea. */
export class Pot {
  /** In litres. */
  readonly size: number = 1
  readonly #leaves: Leaf[] = []
  private isHot = false

  constructor(leaf: Leaf) { this.#leaves.push(leaf) }

  /** Pours. */
  async pour(cups: number = 1): Promise<void> {
    this.isHot = false
  }

  refill({ litres }: { readonly litres: number }): this { return this }
}
`)
    expect(blocks).toEqual([
      `class Pot {
  /** In litres. */
  readonly size: number

  /** Pours. */
  pour(cups?: number): Promise<void>

  refill(options: { readonly litres: number }): this
}`,
    ])
  })

  it('uses the names that users import, and links to them', () => {
    const { page, blocks } = referenceOf(
      `/** A kind of tea. */
export interface InnerKind { readonly name: string }
type Strength = 'weak' | 'strong'

/**
 * Makes tea.
 *
 * @param kind that you like
 * @throws \`COLD\` without hot water
 */
export function brew(kind: InnerKind, strength?: Strength): void {}
`,
      "export { brew, type InnerKind as Kind } from './tea.ts'\n",
    )
    expect(blocks).toEqual([
      `function brew(kind: Kind, strength?: Strength): void

type Strength = 'weak' | 'strong'`,
      'interface Kind { readonly name: string }',
    ])
    expect(page).toContain(
      'Makes tea.\n\n- `kind`: that you like\n\nThrows `COLD` without hot water.',
    )
    expect(page).toContain('See [Kind](#kind).')
  })

  it('reports the page of a removed package', () => {
    const { problems } = apiPages(fixtureTree({ 'docs/api/coffee.md': '# Coffee\n' }))
    expect(problems).toEqual([
      { file: 'docs/api/coffee.md', message: 'belongs to no package; delete it' },
    ])
  })

  it('reports exports without a doc comment', () => {
    const { problems } = referenceOf('/** Hot. */\nexport const tea = 1\n\nexport const cup = 2\n')
    expect(problems).toEqual([
      {
        file: 'packages/tea/src/tea.ts',
        line: 4,
        message: 'cup is public and needs a doc comment',
      },
    ])
  })
})
