import { basename, dirname, join } from 'node:path/posix'
import ts from 'typescript'
import type { Problem, Rule } from '../rule.ts'
import type { SourceTree } from '../source-tree.ts'

/** Forbids import cycles, including type-only imports. Move shared code to a file that imports neither side. */
export const importCycles: Rule = {
  name: 'import cycles',
  check: (tree) =>
    findCycles(importsOf(tree)).map((cycle) => ({
      file: cycle[0] as string,
      message: `these files import each other: ${cycle.join(' ')}`,
    })),
}

/** The folders that already import each other. Remove one when it is untangled, and add none. */
const tangledFolders: Readonly<Record<string, readonly string[]>> = {
  admin: ['adapters', 'driver'],
  kernel: ['contracts', 'core'],
  membership: ['core', 'wire'],
}

/** The folders of a package are floors: each imports only from those below it, and `service/` is the top. */
export const folderCycles: Rule = {
  name: 'cycles between folders',
  check: (tree) => {
    const folders = new Map<string, string[]>()
    const problems: Problem[] = []
    for (const [file, targets] of importsOf(tree)) {
      const from = folderOf(file)
      if (from === undefined) continue
      const others = targets
        .flatMap((target) => folderOf(target) ?? [])
        .filter((to) => to !== from && dirname(to) === dirname(from))
      folders.set(from, [...(folders.get(from) ?? []), ...others])
      if (others.some((to) => basename(to) === 'service'))
        problems.push({
          file,
          message: 'service/ composes the package, so no folder may import it',
        })
    }
    for (const cycle of findCycles(folders)) {
      const [file = ''] = cycle
      const names = cycle.map((folder) => basename(folder))
      const known = tangledFolders[file.split('/')[1] ?? ''] ?? []
      if (!names.every((name) => known.includes(name)))
        problems.push({ file, message: `these folders import each other: ${names.join(' ')}` })
    }
    return problems
  },
}

function folderOf(file: string): string | undefined {
  return /^(packages\/[^/]+\/src\/[^/]+)\//.exec(file)?.[1]
}

type Imports = ReadonlyMap<string, readonly string[]>

function importsOf(tree: SourceTree): Imports {
  const files = tree.files.filter((file) =>
    /^(packages|apps|chaos|benchmarks|tests|tools)\/.*\.ts$/.test(file),
  )
  const entries = entriesOf(tree)
  return new Map(
    files.map((file) => {
      const { importedFiles } = ts.preProcessFile(tree.read(file), true, true)
      const targets = importedFiles.map(({ fileName }) =>
        fileName.startsWith('.') ? join(dirname(file), fileName) : entries.get(fileName),
      )
      return [file, targets.filter((target) => target !== undefined)]
    }),
  )
}

/** Maps each package entry's import specifier to its source file. */
function entriesOf(tree: SourceTree): ReadonlyMap<string, string> {
  return new Map(
    tree.packages.flatMap((folder) => {
      const { name, exports = {} } = JSON.parse(tree.read(`packages/${folder}/package.json`)) as {
        name: string
        exports?: Readonly<Record<string, { 'nodosum-source'?: string }>>
      }
      return Object.entries(exports).flatMap(([entry, { 'nodosum-source': source }]) =>
        source === undefined
          ? []
          : [[join(name, entry), join('packages', folder, source)] as const],
      )
    }),
  )
}

/** Tarjan's algorithm; returns the strongly connected components with more than one file. */
function findCycles(imports: Imports): string[][] {
  const indexOf = new Map<string, number>()
  const lowest = new Map<string, number>()
  const path: string[] = []
  const cycles: string[][] = []
  const visit = (file: string): number => {
    const index = indexOf.size
    indexOf.set(file, index)
    lowest.set(file, index)
    path.push(file)
    for (const target of imports.get(file) ?? []) {
      const reached = indexOf.has(target)
        ? path.includes(target)
          ? (indexOf.get(target) as number)
          : index
        : visit(target)
      lowest.set(file, Math.min(lowest.get(file) as number, reached))
    }
    const low = lowest.get(file) as number
    if (low === index) {
      const group = path.splice(path.indexOf(file))
      if (group.length > 1) cycles.push(group.sort())
    }
    return low
  }
  for (const file of imports.keys()) if (!indexOf.has(file)) visit(file)
  return cycles
}
