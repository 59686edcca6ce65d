import { builtinModules } from 'node:module'
import ts from 'typescript'
import type { Problem, Rule } from '../rule.ts'
import type { SourceTree } from '../source-tree.ts'

/** What a package may import from the workspace besides `@nodosum/kernel`, and why. */
const extraEdges: Readonly<Record<string, readonly string[]>> = {
  // Transports implement the contract in `transport`.
  'transport-h2': ['transport'],
  'transport-quic': ['transport'],
  // `new MessagingService({ openStore })` must deliver durable messages with any store, so it brings the outbox.
  messaging: ['store'],
}
/** The facade composes every layer, so it may import all of them. */
const facade = 'nodosum'
/** Adapters for other libraries sit above the facade, and use only what an application can use. */
const aboveFacade = 'adapters'
const builtins = new Set(builtinModules)

/**
 * A layer imports the kernel and no other layer. Only `adapters/` imports `node:` or third-party modules
 * (options may also import zod). `core/` and `wire/` import neither, nor driver code.
 */
export const boundaries: Rule = {
  name: 'package boundaries',
  check: (tree) => tree.packageSources.flatMap((file) => checkFile(tree, file)),
}

function checkFile(tree: SourceTree, file: string): Problem[] {
  const [, layer = '', , part = ''] = file.split('/')
  const text = tree.read(file)
  const problems: Problem[] = []
  for (const { fileName, pos } of ts.preProcessFile(text, true, true).importedFiles) {
    const line = text.slice(0, pos).split('\n').length
    const message = wrongImport(layer, part, file, fileName)
    if (message !== undefined) problems.push({ file, line, message })
  }
  return problems
}

function wrongImport(
  layer: string,
  part: string,
  file: string,
  specifier: string,
): string | undefined {
  const isPure = part === 'core' || part === 'wire'
  if (specifier.startsWith('.')) {
    return isPure && /\/(driver|adapters)\//.test(specifier)
      ? `${part}/ is pure and may not import ${specifier}`
      : undefined
  }
  const workspaceName = /^@nodosum\/([^/]+)/.exec(specifier)?.[1]
  if (layer === aboveFacade) {
    return workspaceName === undefined
      ? undefined
      : `"${layer}" may not import "${specifier}"; use the public API of "${facade}"`
  }
  if (workspaceName !== undefined || specifier === 'nodosum') {
    const target = workspaceName ?? facade
    if (target === 'kernel') {
      return isPure && specifier !== '@nodosum/kernel'
        ? `${part}/ may import only the pure entry "@nodosum/kernel", not "${specifier}"`
        : undefined
    }
    const allowed =
      (layer === facade && target !== aboveFacade) || extraEdges[layer]?.includes(target) === true
    return allowed && !isPure
      ? undefined
      : `"${layer}" may not import "${specifier}"; declare what it needs in its ports.ts`
  }
  if (part === 'adapters') return undefined
  if (specifier === 'zod' && (/(^|\/)options(\.ts$|\/)/.test(file) || layer === facade)) {
    return isPure ? `${part}/ may not import zod` : undefined
  }
  const isNode = specifier.startsWith('node:') || builtins.has(specifier)
  // The facade is the composition root and reads files and the environment itself.
  if (isNode && layer === facade) return undefined
  return `only adapters/ import ${isNode ? 'Node modules' : 'third parties'}: "${specifier}"`
}
