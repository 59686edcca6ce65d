import { posix } from 'node:path'
import ts from 'typescript'
import { isInternalEntry } from '../internal-entry.ts'
import type { PackageFiles } from './commit-files.ts'

/** The public entries of all packages at one commit, as the compiler sees them. */
export interface DeclaredApi {
  readonly checker: ts.TypeChecker
  /** The module of each entry, by the name that users import, such as `nodosum/testing`. */
  readonly entries: ReadonlyMap<string, ts.Symbol>
}

interface Manifest {
  readonly name: string
  readonly private?: boolean
  readonly exports?: Readonly<Record<string, { readonly 'nodosum-source'?: string }>>
}

/** The standard library and third-party types are the same for all commits, and parsed once. */
const libraries = new Map<string, ts.SourceFile | undefined>()
/** So are most of our own files. */
const ownFiles = new Map<string, ts.SourceFile>()

/** @param root the checkout whose installed dependencies supply third-party types */
export function compileApi(root: string, files: PackageFiles): DeclaredApi {
  const base = `${root.replaceAll('\\', '/')}/`
  const sources = findEntries(files)
  const options: ts.CompilerOptions = {
    target: ts.ScriptTarget.ES2024,
    module: ts.ModuleKind.Preserve,
    lib: ['lib.es2024.d.ts', 'lib.esnext.disposable.d.ts'],
    types: [],
    strict: true,
    noEmit: true,
    allowImportingTsExtensions: true,
    paths: Object.fromEntries([...sources].map(([name, file]) => [name, [base + file]])),
  }
  const disk = ts.createCompilerHost(options)
  const isOwn = (path: string): boolean => path.startsWith(base) && !isLibrary(path)
  const host: ts.CompilerHost = {
    ...disk,
    // A folder of an earlier commit may be gone from the disk.
    directoryExists: (path) => isOwn(path) || ts.sys.directoryExists(path),
    fileExists: (path) =>
      isOwn(path) ? files.has(path.slice(base.length)) : disk.fileExists(path),
    readFile: (path) => (isOwn(path) ? files.get(path.slice(base.length)) : disk.readFile(path)),
    getSourceFile: (path, version) => {
      if (isOwn(path)) {
        const text = host.readFile(path)
        if (text === undefined) return undefined
        if (ownFiles.get(path)?.text !== text)
          ownFiles.set(path, ts.createSourceFile(path, text, version))
        return ownFiles.get(path)
      }
      if (!libraries.has(path)) libraries.set(path, disk.getSourceFile(path, version))
      return libraries.get(path)
    },
    jsDocParsingMode: ts.JSDocParsingMode.ParseNone,
  }
  const roots = [...sources.values()].map((file) => base + file)
  const program = ts.createProgram(roots, options, host)
  const checker = program.getTypeChecker()
  const entries = new Map<string, ts.Symbol>()
  for (const [name, file] of sources) {
    if (isInternalEntry(name)) continue
    const source = program.getSourceFile(base + file)
    const module = source && checker.getSymbolAtLocation(source)
    if (module === undefined) throw new Error(`the entry ${name} (${file}) is not a module`)
    entries.set(name, module)
  }
  return { checker, entries }
}

/** Whether a file belongs to TypeScript or to a third party. */
export function isLibrary(path: string): boolean {
  return /\/node_modules(\/|$)/.test(path)
}

function findEntries(files: PackageFiles): Map<string, string> {
  const entries = new Map<string, string>()
  for (const [path, text] of files) {
    if (!path.endsWith('/package.json')) continue
    const manifest = JSON.parse(text) as Manifest
    if (manifest.private === true) continue
    for (const [entry, { 'nodosum-source': source }] of Object.entries(manifest.exports ?? {})) {
      if (source === undefined) continue
      entries.set(posix.join(manifest.name, entry), posix.join(posix.dirname(path), source))
    }
  }
  return entries
}
