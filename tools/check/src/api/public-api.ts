/** Reads the exports of the published packages with the TypeScript compiler. */
import { join } from 'node:path'
import ts from 'typescript'
import { isInternalEntry } from '../internal-entry.ts'
import type { SourceTree } from '../source-tree.ts'

export interface Entry {
  /** The import specifier, such as `nodosum/testing`. */
  readonly name: string
  /** Folder below `packages`. */
  readonly package: string
  /** The absolute path of its source. */
  readonly file: string
  readonly module: ts.Symbol
  readonly exports: readonly Exported[]
}

export interface Exported {
  readonly name: string
  readonly symbol: ts.Symbol
}

export interface PublicApi {
  readonly checker: ts.TypeChecker
  readonly entries: readonly Entry[]
}

interface Manifest {
  readonly name: string
  readonly exports: Readonly<Record<string, { readonly 'nodosum-source'?: string }>>
}

export function readPublicApi(tree: SourceTree): PublicApi {
  const entries = tree.packages.flatMap((folder) => {
    const manifest = JSON.parse(tree.read(`packages/${folder}/package.json`)) as Manifest
    return Object.entries(manifest.exports).flatMap(([path, { 'nodosum-source': source }]) => {
      if (source === undefined || isInternalEntry(path)) return []
      const file = join(tree.root, 'packages', folder, source)
      return [{ name: join(manifest.name, path), package: folder, file }]
    })
  })
  const program = programOf(entries.map(({ file }) => file))
  const checker = program.getTypeChecker()
  return {
    checker,
    entries: entries.map(({ file, ...entry }) => {
      const source = program.getSourceFile(file)
      const module = source === undefined ? undefined : checker.getSymbolAtLocation(source)
      if (module === undefined) throw new Error(`${file} exports nothing`)
      const exports = checker
        .getExportsOfModule(module)
        .map((symbol) => ({ name: symbol.name, symbol: declared(symbol, checker) }))
      return { ...entry, file, module, exports }
    }),
  }
}

/** Resolves an import or re-export to its original symbol. */
export function declared(symbol: ts.Symbol, checker: ts.TypeChecker): ts.Symbol {
  return symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol
}

/** Skips third-party types: only names are resolved, and this takes a third of the time. */
function programOf(files: readonly string[]): ts.Program {
  const options: ts.CompilerOptions = {
    target: ts.ScriptTarget.ES2025,
    module: ts.ModuleKind.NodeNext,
    moduleResolution: ts.ModuleResolutionKind.NodeNext,
    allowImportingTsExtensions: true,
    customConditions: ['nodosum-source'],
    noEmit: true,
    noLib: true,
    types: [],
  }
  const host = ts.createCompilerHost(options)
  const read = host.getSourceFile.bind(host)
  host.getSourceFile = (file, version, ...rest) =>
    file.includes('/node_modules/')
      ? ts.createSourceFile(file, '', version)
      : read(file, version, ...rest)
  return ts.createProgram(files, options, host)
}
