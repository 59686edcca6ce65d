import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { checkReleases } from '../src/released-api/check-releases.ts'
import { compileApi } from '../src/released-api/declared-api.ts'
import { findBreaks } from '../src/released-api/find-breaks.ts'
import { fixtureTree } from './fixture-tree.ts'

const manifest = (name: string, entries: Readonly<Record<string, string>>): string => {
  const exports = Object.entries(entries).map(([entry, file]) => [
    entry,
    { 'nodosum-source': file },
  ])
  return JSON.stringify({ name, exports: Object.fromEntries(exports) })
}

const released = {
  'packages/tea/package.json': manifest('@nodosum/tea', {
    '.': './src/index.ts',
    './cups': './src/cups.ts',
  }),
  'packages/tea/src/cups.ts': 'export const cupsMax = 4',
  'packages/tea/src/index.ts': `
    export { Pot, brew, defaults } from './tea.ts'
    export type { Brewed, Handlers, Kettle, Outcome, Shelf } from './tea.ts'`,
  'packages/tea/src/tea.ts': `
    interface Leaf { age: number; origin: { country: string; garden: string } }
    interface Box<Item> { item: Item; nested: Box<Item[]>; label: string }
    interface Options { minutes?: number; lid?: boolean; onDone?(report: { cups: number }): void }
    class Vessel { rinse(): void {} }
    export class Pot extends Vessel {
      static largest = 2
      size = 1
      protected heat = 0
      private stains = 0
      #lid = true
      constructor(parts: { spout: string }) { super() }
      leaves(): Promise<ReadonlyMap<string, readonly Leaf[]>> { throw new Error() }
      on(event: 'full', listener: () => void): void
      on(event: 'empty', listener: () => void): void
      on(event: string, listener: () => void): void {}
      [Symbol.dispose](): void {}
    }
    export class Kettle { boil(): void {} }
    export interface Shelf { box: Box<{ grams: number }> | null; byName: Record<string, { row: number }> }
    export type Outcome = { kind: 'poured'; ml: number } | { kind: 'spilled'; code: 'HOT' | 'FULL' }
    export type Brewed<Kind> = Kind extends 'green' ? { celsius: number } : { milk: boolean }
    export type Handlers<Names> = { [Name in keyof Names]: (context: { from: string }) => void }
    export const defaults = { strength: 3 }
    export function brew(pot: Pot, options?: Omit<Options, 'lid'>): void {}`,
}

const root = '/checkout'
const releasedApi = compileApi(root, new Map(Object.entries(released)))

/** The removals reported after applying the replacements everywhere and adding these files. */
function removalsAfter(
  replacements: Readonly<Record<string, string>>,
  added: Readonly<Record<string, string>> = {},
): string[] {
  let files = Object.entries(released)
  for (const [before, after] of Object.entries(replacements)) {
    expect(files.some(([, text]) => text.includes(before))).toBe(true)
    files = files.map(([path, text]) => [path, text.replaceAll(before, after)])
  }
  const current = compileApi(root, new Map([...files, ...Object.entries(added)]))
  return findBreaks(releasedApi, current).removals.map((line) => line.replace('@nodosum/tea: ', ''))
}

describe('the comparison with a released API', () => {
  it.each([
    ['"./cups"', '"./mugs"', 'the entry @nodosum/tea/cups'],
    ['cupsMax', 'mugsMax', '@nodosum/tea/cups: cupsMax'],
    ['Pot, brew,', 'Pot,', 'brew'],
    ['export function brew', 'function steep', 'brew'],
    ['Outcome, ', '', 'Outcome'],
    ['{ Pot,', '{ type Pot,', 'Pot, as a value'],
    ['static largest = 2', '', 'Pot.largest'],
    ['size = 1', 'private size = 1', 'Pot.size'],
    ['size = 1', 'protected size = 1', 'Pot.size, as a public member'],
    ['size = 1', "size = 'large'", 'Pot.size, as number'],
    ['protected heat = 0', '', 'Pot.heat'],
    ['rinse(): void {}', '', 'Pot.rinse'],
    ['[Symbol.dispose](): void {}', '', 'Pot.[dispose]'],
    ['constructor(', 'private constructor(', 'Pot.constructor()'],
    ['spout: string', 'handle: string', 'Pot.constructor(parts).spout'],
    ["on(event: 'empty', listener: () => void): void", '', 'Pot.on(event), as "empty"'],
    ['; garden: string', '', 'Pot.leaves()<0><1><0>.origin.garden'],
    ['boil(): void {}', '', 'Kettle.boil'],
    ['boil(): void {}', 'boil = true', 'Kettle.boil, as () => void'],
    ['; label: string', '', 'Shelf.box.label'],
    ['grams', 'ounces', 'Shelf.box<0>.grams'],
    ['row: number', 'column: number', 'Shelf.byName[key].row'],
    ['; ml: number', '', 'Outcome.ml'],
    [" | 'FULL'", '', 'Outcome.code, as "FULL"'],
    ["kind: 'poured'", "kind: 'served'", 'Outcome.kind, as "poured"'],
    ['milk', 'lemon', 'Brewed.milk'],
    ['from: string', 'sender: string', 'Handlers[key](context).from'],
    ['strength', 'power', 'defaults.strength'],
    [", options?: Omit<Options, 'lid'>", '', 'brew(options)'],
    ['minutes?: number; ', '', 'brew(options).minutes'],
    ['cups: number', 'mugs: number', 'brew(options).onDone(report).cups'],
  ])('reports that %j became %j', (before, after, removal) => {
    expect(removalsAfter({ [before]: after })).toEqual([removal])
  })

  it.each(
    Object.entries<Readonly<Record<string, string>>>({
      'no change': {},
      additions: { 'age: number': 'age: number; smell: string', "'HOT'": "'HOT' | 'COLD'" },
      'other private members': { 'private stains = 0': '', '#lid': '#cover' },
      'other names for unexported types and for parameters': { Leaf: 'Herb', 'pot: ': 'jug: ' },
      'another value of a limit': { 'cupsMax = 4': 'cupsMax = 8' },
      'a getter in place of a field': { 'size = 1': 'get size(): number { return 1 }' },
      'a parameter that asks for less than a class': { 'pot: Pot': 'pot: { size: number }' },
      'a variant that is split': {
        "code: 'HOT' | 'FULL' }": "code: 'HOT' } | { kind: 'spilled'; code: 'FULL' }",
      },
    }),
  )('accepts %s', (_, replacements) => {
    expect(removalsAfter(replacements)).toEqual([])
  })

  it('tells apart overloads that differ only in their type parameters', () => {
    const source = `
      export declare function weigh<Tea extends { grams: number }>(tea: Tea): void
      export declare function weigh<Tea extends string>(tea: Tea): void`
    expect(findBreaks(apiWith('./scale', source), apiWith('./scale', source)).removals).toEqual([])
  })

  it('tells apart the functions of a union by their parameters', () => {
    const source = `
      interface Cup { ml: number }
      interface Mug extends Cup { handle: string }
      export type Pour = ((into: Cup) => void) | ((into: Mug) => void)`
    const removals = (current: string) =>
      findBreaks(apiWith('./pour', source), apiWith('./pour', current)).removals
    expect(removals(source)).toEqual([])
    expect(removals(source.replaceAll('Mug', 'Beaker'))).toEqual([])
    expect(removals(source.replace('handle', 'lid'))).toEqual([
      '@nodosum/tea/pour: Pour(into).handle',
    ])
  })

  it('accepts a new optional member in the smallest variant of a union', () => {
    const source = `
      interface Mug { ml: number; handle: string }
      interface Cup { ml: number; }
      export declare function pour(into: Mug | Cup): void`
    const current = source.replace('number; }', 'number; saucer?: string }')
    expect(findBreaks(apiWith('./pour', source), apiWith('./pour', current))).toEqual({
      removals: [],
      requirements: [],
    })
  })

  it('follows code that moves to another package and keeps its old name as an alias', () => {
    const moved = (source: string) => ({
      'packages/pots/package.json': manifest('@nodosum/pots', { '.': './src/index.ts' }),
      'packages/pots/src/index.ts': source.replaceAll('Pot', 'Teapot'),
      'packages/tea/src/tea.ts': `
        import { Teapot } from '@nodosum/pots'
        export * from '@nodosum/pots'
        export const Pot: typeof Teapot = Teapot
        export type Pot = Teapot`,
    })
    const source = released['packages/tea/src/tea.ts']
    expect(removalsAfter({}, moved(source))).toEqual([])
    expect(removalsAfter({}, moved(source.replace('size = 1', '')))).toEqual(['Pot.size'])
  })
})

/** The released package, with a further entry. */
function apiWith(entry: string, source: string) {
  const entries = { '.': './src/index.ts', './cups': './src/cups.ts', [entry]: './src/more.ts' }
  const files = {
    ...released,
    'packages/tea/package.json': manifest('@nodosum/tea', entries),
    'packages/tea/src/more.ts': source,
  }
  return compileApi(root, new Map(Object.entries(files)))
}

describe('what a release offered', () => {
  const source = `
    class Heater { warm(): void {} }
    class Valve { open(): void {} }
    class Filter { clean(): void {} }
    class Cup { sip(): void {} protected crack(): void {} }
    export class Urn {
      protected heater = new Heater()
      /** Only the kitchen uses it. @internal */
      valve = new Valve()
      filter = new Filter()
      /** @internal */
      descale(): void {}
      pour(): Cup { return new Cup() }
    }`
  const removalsIn = (current: string) =>
    findBreaks(apiWith('./urn', source), apiWith('./urn', current)).removals.map((line) =>
      line.replace('@nodosum/tea/urn: ', ''),
    )

  it.each([
    ['an internal method', 'descale'],
    ['a method behind an internal member', 'open'],
    ['a method behind a protected member', 'warm'],
    ['a protected method of a class that no entry exports', 'crack'],
  ])('excludes %s, which may be renamed', (_, name) => {
    expect(removalsIn(source.replace(`${name}(`, 'renamed('))).toEqual([])
  })

  it.each([
    ['pour(): Cup { return new Cup() }', 'Urn.pour'],
    ['protected heater = new Heater()', 'Urn.heater'],
    ['sip(): void {}', 'Urn.pour().sip'],
    ['clean(): void {}', 'Urn.filter.clean'],
  ])('includes %j, which may not be removed', (text, path) => {
    expect(removalsIn(source.replace(text, ''))).toEqual([path])
  })

  it('includes only the name of a member that is tagged as internal later', () => {
    const tagged = source.replace('filter =', '/** @internal */ filter =')
    expect(removalsIn(tagged.replace('clean(', 'rinse('))).toEqual([])
    expect(removalsIn(tagged.replace('filter =', 'sieve ='))).toEqual(['Urn.filter'])
  })
})

describe('what users supply', () => {
  const source = `
    export interface Store { open(request: { name: string }): Promise<{ rows: { id: string }[] }> }
    export interface Node { id: string; send(options?: { to?: string }): { sent: number } }
    type Source = { kind: 'file'; path: string } | { kind: 'url' }
    export declare function start(options: { store?: Store; source: Source }): Node
    export declare function stop(node: Node): void`
  const before = apiWith('./node', source)
  const breaksAfter = (text: string, replacement: string) => {
    expect(source).toContain(text)
    return findBreaks(before, apiWith('./node', source.replace(text, replacement)))
  }

  it.each([
    ['Store {', 'Store { close(): void;', 'start(options).store.close'],
    ['rows: {', 'rows: { age: number;', 'start(options).store.open()<0>.rows<0>.age'],
    ['store?:', 'store:', 'start(options).store'],
    ["'url'", "'url'; host: string", 'start(options).source.host'],
    ['to?: string', 'to?: string; lane: string | undefined', 'Node.send(options).lane'],
    ['options?:', 'options:', 'Node.send(options)'],
    ['node: Node', 'node: Node, reason: string', 'stop(reason)'],
  ])('may not change from %j to %j', (text, replacement, path) => {
    expect(breaksAfter(text, replacement).requirements).toEqual([`@nodosum/tea/node: ${path}`])
  })

  it.each([
    ['Store {', 'Store { close?(): void;'],
    ['Node {', 'Node { drain(): void;'],
    ['sent: number', 'sent: number; lost: number'],
    ["'url' }", "'url' } | { kind: 'dns'; name: string }"],
    ['node: Node', 'node: Node, reason?: string, ...more: string[]'],
  ])('is unaffected by a change from %j to %j', (text, replacement) => {
    expect(breaksAfter(text, replacement)).toEqual({ removals: [], requirements: [] })
  })
})

it('an internal entry may lose exports', () => {
  const withInternal = apiWith('./internal', 'export const sieve = 1')
  expect(findBreaks(withInternal, releasedApi).removals).toEqual([])
})

it('the API check compares the working tree with a commit, and rejects unused exceptions', () => {
  const tree = fixtureTree(released)
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@localhost', ...args], {
      cwd: tree.root,
      env: { PATH: process.env.PATH },
    })
  git('init', '--quiet', '--initial-branch=main')
  git('add', '--all')
  git('commit', '--quiet', '--message=release')
  const removal = '@nodosum/tea/cups: cupsMax'
  const strict = () => checkReleases(tree, [{ commit: 'main', exceptions: {} }])
  const lenient = () => checkReleases(tree, [{ commit: 'main', exceptions: { [removal]: 'why' } }])
  expect(strict()).toEqual([])
  expect(lenient()).toEqual([`unused exception for main: ${removal}`])
  writeFileSync(join(tree.root, 'packages/tea/src/cups.ts'), 'export const mugsMax = 4')
  expect(strict()).toEqual([`gone since main: ${removal}`])
  expect(lenient()).toEqual([])
  const tea = 'packages/tea/src/tea.ts'
  writeFileSync(join(tree.root, tea), released[tea].replace('minutes?', 'minutes'))
  expect(lenient()).toEqual(['required since main: @nodosum/tea: brew(options).minutes'])
  expect(() => checkReleases(tree, [{ commit: 'abcdef0', exceptions: {} }])).toThrow('--unshallow')
})
