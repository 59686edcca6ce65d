/**
 * Code blocks in Markdown pages. `ts snippet` and `js snippet` blocks must compile. The release rehearsal also
 * runs them, unless they start with `// Part of`. A block that starts with `// Part of the program above`
 * is compiled as the continuation of the page's previous block, so it can use that block's names.
 * A block that starts with `// Part of a program: NAME.mts` can be imported under that name by the page's other blocks.
 */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import ts from 'typescript'
import type { Problem } from './rule.ts'
import type { SourceTree } from './source-tree.ts'

export interface Snippet {
  readonly file: string
  /** The 1-based line of the page on which the code starts. */
  readonly line: number
  readonly language: 'ts' | 'js'
  readonly code: string
}

/** The release rehearsal builds and runs the files of this page as one Next.js project. */
export const nextRecipe = 'docs/recipes/nextjs.md'

/** The release rehearsal builds and runs the files of this page as one NestJS project. */
export const nestRecipe = 'docs/recipes/nestjs.md'

/** Clients of other products. Only the release rehearsal installs them, so they have no types here. */
const untypedModules = ['bullmq', '@nats-io/transport-node']

/** TypeScript's error codes for plain and destructured parameters without types, which are normal in JavaScript. */
const implicitAnyCodes = [7006, 7031]

/** Whether the code is marked as a fragment that does not run alone. */
export function isPart(code: string): boolean {
  return code.startsWith('// Part of ')
}

export function snippetsOf(tree: SourceTree, language: 'ts' | 'js' = 'ts'): Snippet[] {
  const marked = new RegExp(`^\`\`\`${language} snippet\\n([\\s\\S]*?)^\`\`\`$`, 'gm')
  return tree.files
    .filter((file) => file.endsWith('.md'))
    .flatMap((file) => {
      const blocks = tree.read(file).matchAll(marked)
      return [...blocks].map(({ 1: code = '', index }) => {
        return { file, line: lineAt(tree.read(file), index) + 1, language, code }
      })
    })
}

/** Returns the blocks of a page whose first line is a comment with their path. */
export function projectFilesOf(page: string): { path: string; line: number; code: string }[] {
  return [...page.matchAll(/^```[jt]s\n\/\/ (\S+\.m?[jt]s)\n(.*?)^```$/gms)].map(
    ({ 1: path = '', 2: code = '', index }) => ({ path, line: lineAt(page, index) + 1, code }),
  )
}

function lineAt(page: string, index: number): number {
  return page.slice(0, index).split('\n').length
}

export function allSnippetsOf(tree: SourceTree): Snippet[] {
  return [...snippetsOf(tree, 'ts'), ...snippetsOf(tree, 'js')]
}

/** Appends each continuation to the program before it. Blank lines replace the prose, so line numbers stay right. */
export function joinContinuations(snippets: readonly Snippet[]): Snippet[] {
  const programs: Snippet[] = []
  for (const snippet of snippets) {
    const last = programs.at(-1)
    if (last?.file !== snippet.file || !snippet.code.startsWith('// Part of the program above')) {
      programs.push(snippet)
      continue
    }
    const prose = '\n'.repeat(snippet.line - last.line - last.code.split('\n').length + 1)
    programs[programs.length - 1] = { ...last, code: last.code + prose + snippet.code }
  }
  return programs
}

/** Reports published packages whose README has no program, and snippets that do not compile. */
export function checkSnippets(tree: SourceTree): Problem[] {
  const snippets = snippetsOf(tree)
  const problems: Problem[] = tree.packages
    .map((name) => `packages/${name}/README.md`)
    .filter((page) => !snippets.some(({ file }) => file === page))
    .map((file) => ({ file, message: 'has no ```ts snippet``` block' }))
  return [
    ...problems,
    ...checkParts(tree),
    ...uncompiledBlocks(tree),
    ...compileErrors(tree.root, joinContinuations(allSnippetsOf(tree))),
  ]
}

/** Reports code in the README and docs/ that nothing compiles. The API pages are generated from the sources. */
export function uncompiledBlocks(tree: SourceTree): Problem[] {
  const fences = /^[ \t>]*(?:`{3,}|~{3,}) *(?:[cm]?[jt]sx?|typescript|javascript)\b/gim
  const snippets = allSnippetsOf(tree)
  const pages = tree.files.filter((file) => /^(README|docs\/(?!api\/).*)\.md$/.test(file))
  return pages.flatMap((file) => {
    const page = tree.read(file)
    const compiled = [
      ...snippets.filter((snippet) => snippet.file === file),
      ...([nextRecipe, nestRecipe].includes(file) ? projectFilesOf(page) : []),
    ]
    return [...page.matchAll(fences)]
      .map(({ index }) => lineAt(page, index))
      .filter((line) => !compiled.some((block) => block.line === line + 1))
      .map((line) => ({
        file,
        line,
        message: 'is not compiled: open it with an unindented ```ts snippet or ```js snippet',
      }))
  })
}

/** Reports README code that cannot run alone and is not marked as a fragment. */
export function checkParts(tree: SourceTree): Problem[] {
  const pages = tree.files.filter((file) => /^(packages\/[^/]+\/)?README\.md$/.test(file))
  return pages.flatMap((file) => {
    const blocks = [...tree.read(file).matchAll(/^```ts( snippet)?\n([\s\S]*?)^```$/gm)]
    return blocks
      .filter(([, marked, code = '']) => !isPart(code) && (!marked || /^declare /m.test(code)))
      .map(({ index }) => ({
        file,
        line: lineAt(tree.read(file), index),
        message: 'does not run by itself: begin it with "// Part of a program"',
      }))
  })
}

/** Compiles every snippet against the sources, with the strictest settings a user might have. */
export function compileErrors(root: string, snippets: readonly Snippet[]): Problem[] {
  const folder = mkdtempSync(join(tmpdir(), 'nodosum-snippets-'))
  try {
    // The libraries that the adapters' recipes import.
    symlinkSync(
      join(root, 'packages/adapters/node_modules'),
      join(folder, 'node_modules'),
      'junction',
    )
    const files = new Map<string, Snippet>()
    for (const [index, snippet] of snippets.entries()) {
      const name = /^\/\/ Part of a program: ([\w-]+\.mts)\n/.exec(snippet.code)?.[1]
      const file = name
        ? join(folder, snippet.file, name)
        : join(folder, `snippet-${index}.${extensionOf(snippet)}`)
      mkdirSync(dirname(file), { recursive: true })
      writeFileSync(file, snippet.code)
      files.set(file, snippet)
    }
    const untyped = join(folder, 'untyped.d.ts')
    writeFileSync(untyped, untypedModules.map((name) => `declare module '${name}'\n`).join(''))
    const program = ts.createProgram([untyped, ...files.keys()], {
      target: ts.ScriptTarget.ES2025,
      module: ts.ModuleKind.NodeNext,
      moduleResolution: ts.ModuleResolutionKind.NodeNext,
      strict: true,
      checkJs: true,
      noEmit: true,
      skipLibCheck: true,
      allowImportingTsExtensions: true,
      experimentalDecorators: true,
      emitDecoratorMetadata: true,
      lib: ['lib.esnext.d.ts'],
      types: ['node'],
      typeRoots: [join(root, 'node_modules/@types')],
      paths: {
        nodosum: [join(root, 'packages/nodosum/src/index.ts')],
        'nodosum/state': [join(root, 'packages/nodosum/src/state/index.ts')],
        'nodosum/postgres': [join(root, 'packages/nodosum/src/postgres.ts')],
        'nodosum/testing': [join(root, 'packages/nodosum/src/testing/index.ts')],
        'nodosum/adapters/socket.io': [join(root, 'packages/adapters/src/socket-io.ts')],
        'nodosum/adapters/*': [join(root, 'packages/adapters/src/*.ts')],
        '@nodosum/admin/mount': [join(root, 'packages/admin/src/mount/index.ts')],
        '@nodosum/kernel/node': [join(root, 'packages/kernel/src/node.ts')],
        '@nodosum/kernel/options': [join(root, 'packages/kernel/src/options.ts')],
        '@nodosum/store/conformance': [join(root, 'packages/store/src/conformance/index.ts')],
        '@nodosum/store/options': [join(root, 'packages/store/src/options.ts')],
        '@nodosum/transport/conformance': [
          join(root, 'packages/transport/src/conformance/index.ts'),
        ],
        '@nodosum/*': [join(root, 'packages/*/src/index.ts')],
        '@hono/node-server': [
          join(root, 'packages/admin/node_modules/@hono/node-server/dist/index.d.mts'),
        ],
        '@sentry/node': [join(root, 'tests/node_modules/@sentry/node/build/types/index.d.ts')],
        '@nestjs/*': [join(root, 'packages/nodosum/node_modules/@nestjs/*/index.d.ts')],
        '@keyv/postgres': [
          realpathSync(join(root, 'docs/node_modules/@keyv/postgres/dist/index.d.mts')),
        ],
        keyv: [realpathSync(join(root, 'docs/node_modules/keyv/dist/index.d.mts'))],
        'connect-pg-simple': [
          realpathSync(join(root, 'docs/node_modules/@types/connect-pg-simple/index.d.ts')),
        ],
        'express-session': [
          realpathSync(join(root, 'docs/node_modules/@types/express-session/index.d.ts')),
        ],
        fastify: [join(root, 'packages/nodosum/node_modules/fastify/fastify.d.ts')],
        'lru-cache': [join(root, 'apps/storefront/node_modules/lru-cache/dist/esm/index.d.ts')],
        pg: [join(root, 'packages/store/node_modules/@types/pg/index.d.ts')],
        'prom-client': [join(root, 'packages/observability/node_modules/prom-client/index.d.ts')],
        yjs: [realpathSync(join(root, 'docs/node_modules/yjs/dist/src/index.d.ts'))],
        zod: [join(root, 'node_modules/zod/index.d.ts')],
      },
      customConditions: ['nodosum-source'],
    })
    // tsc checks the sources that the snippets import.
    const diagnostics = [...files].flatMap(([file, { language }]) =>
      ts
        .getPreEmitDiagnostics(program, program.getSourceFile(file))
        .filter(({ code }) => language === 'ts' || !implicitAnyCodes.includes(code)),
    )
    return ts
      .sortAndDeduplicateDiagnostics(diagnostics)
      .map((diagnostic) => problemOf(diagnostic, files))
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

function extensionOf({ language, code }: Snippet): string {
  return /^module\.exports\b/m.test(code) ? `c${language}` : `m${language}`
}

function problemOf(diagnostic: ts.Diagnostic, files: ReadonlyMap<string, Snippet>): Problem {
  const message = ts.flattenDiagnosticMessageText(diagnostic.messageText, ' ')
  const { file, start = 0 } = diagnostic
  const snippet = file === undefined ? undefined : files.get(file.fileName)
  if (file === undefined || snippet === undefined) return { file: file?.fileName ?? '-', message }
  const offset = file.getLineAndCharacterOfPosition(start).line
  return { file: snippet.file, line: snippet.line + offset, message }
}
