import type { SourceTree } from '../source-tree.ts'
import type { DeclaredApi } from './declared-api.ts'

/** Lists the public exports that the release lacks and that no hand-written page mentions. */
export function findUnmentioned(
  released: DeclaredApi,
  current: DeclaredApi,
  tree: SourceTree,
): string[] {
  const mentioned = namesInPages(tree)
  return [...current.entries.keys()].flatMap((entry) => {
    const old = new Set(exportsOf(released, entry))
    return exportsOf(current, entry)
      .filter((name) => !old.has(name) && !mentioned.has(name))
      .map((name) => `${entry}: ${name}`)
  })
}

function exportsOf({ checker, entries }: DeclaredApi, entry: string): string[] {
  const module = entries.get(entry)
  return module === undefined ? [] : checker.getExportsOfModule(module).map(({ name }) => name)
}

/** Only code spans and code blocks count: an export named `queue` is not described by every sentence about queues. */
function namesInPages(tree: SourceTree): Set<string> {
  const code = tree.files
    .filter((file) => /^docs\/.*\.md$|(^|\/)README\.md$/.test(file))
    .map((file) => tree.read(file))
    .filter((page) => !/^# .*\n\nGenerated /.test(page))
    .flatMap((page) => page.match(/(`+)[^`][\s\S]*?\1/g) ?? [])
  return new Set(code.join(' ').match(/[\w$]+/g))
}
