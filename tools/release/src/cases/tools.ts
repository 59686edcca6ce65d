/** Tries the published packages with common compilers and test runners. */
import ts from 'typescript'
import { compiled } from '../../../test-support/src/compiled.ts'
import type { Case } from '../case.ts'
import type { Page } from '../examples.ts'
import type { NewToolProject } from '../tool-project.ts'

/** Has no top-level `await`, so it also compiles to CommonJS. */
const program = `
import { contract, createNode, request } from 'nodosum'
import { z } from 'zod'

const stock = contract('stock', {
  count: request({ input: z.string(), output: z.number(), idempotent: true }),
})

async function main(): Promise<void> {
  const applications = [stock.implement({ count: (sku) => sku.length })]
  const node = await createNode({ cluster: 'shop', profile: 'development', applications, admin: { port: 0 } })
  const metrics = await (await fetch(node.adminUrl + '/metrics')).text()
  if (!metrics.includes('nodosum_cluster_size')) throw new Error(metrics)
  const count: number = await node.request(stock.count, 'tea')
  console.log('counted', count)
  await node.close()
}

void main()
`

/** docs/start/installation.md promises all of these, for ES modules and for CommonJS. */
const moduleSettings = [
  '--module nodenext',
  '--module node20',
  '--module node16',
  '--module commonjs',
  '--module preserve',
  '--module esnext --moduleResolution bundler',
]

const newest = '6.0'

/** Runs each argument as a command line of tsc. The runs share parsed declarations, their main cost. */
const compile = `
const ts = require('typescript')

const parsed = new Map()
for (const line of process.argv.slice(2)) {
  const { options, fileNames, errors } = ts.parseCommandLine(line.split(' '))
  const host = ts.createCompilerHost(options)
  host.jsDocParsingMode = ts.JSDocParsingMode.ParseForTypeErrors
  const parse = host.getSourceFile
  host.getSourceFile = (file, format) => {
    if (!file.includes('/node_modules/')) return parse(file, format)
    const key = format.impliedNodeFormat + file
    if (!parsed.has(key)) parsed.set(key, parse(file, format))
    return parsed.get(key)
  }
  const problems = [...errors, ...ts.getPreEmitDiagnostics(ts.createProgram(fileNames, options, host))]
  if (problems.length === 0) continue
  console.log('tsc', line)
  console.log(ts.formatDiagnostics(problems, host))
  process.exitCode = 1
}
`

function typescript(version: string, newProject: NewToolProject): Case {
  return {
    name: `TypeScript ${version}, with every module setting`,
    run: async () => {
      const project = await newProject(
        `typescript-${version}`,
        `typescript@${version}`,
        '@types/node@26',
      )
      const files = ['app.mts', 'app.cts', 'app.ts']
      for (const file of files) project.write(file, program)
      const strictly = '--noEmit --strict --target es2024 --types node'
      const runs = moduleSettings.map(
        (each) => `${strictly} --skipLibCheck ${each} ${files.join(' ')}`,
      )
      // Checking our declarations is slow and independent of the setting, so do it once.
      if (version === newest)
        runs.push(
          `${strictly} --exactOptionalPropertyTypes --skipDefaultLibCheck --module nodenext app.mts`,
        )
      project.write('compile.cjs', compile)
      await project.runTool('compile.cjs', ...runs)
    },
  }
}

/** Adapts the testing guide's `node:test` example to another runner. */
function testFor(runner: string, pages: readonly Page[]): string {
  const guide = pages.find(({ file }) => file === 'docs/guide/testing.md')
  const [first, ...rest] = guide?.examples[0]?.code.split("'node:test'") ?? []
  if (rest.length !== 1) throw new Error('the testing guide has no node:test example')
  return `${first}'${runner}'${rest}`
}

/** The test loads packages lazily, which takes longer than the default 5 s beside a build. */
const testTimeout = '--testTimeout=30000'

/** The admin port loads hono, which is an ES module only. */
const adminTest = `
const { createNode } = require('nodosum')

test('the admin port responds', async () => {
  const node = await createNode({ cluster: 'shop', profile: 'development', admin: { port: 0 } })
  const { status } = await fetch(node.adminUrl + '/livez')
  await node.close()
  expect(status).toBe(200)
}, 30_000)
`

function jest(pages: readonly Page[], newProject: NewToolProject): Case {
  return {
    name: 'Jest, with import and require',
    run: async () => {
      const project = await newProject('jest', 'jest@30')
      const test = testFor('@jest/globals', pages)
      // Transpiled as Babel and ts-jest do.
      project.write('a.test.cjs', compiled(test, ts.ModuleKind.CommonJS))
      project.write('admin.test.cjs', adminTest)
      const jest = ['node_modules/jest/bin/jest.js', testTimeout]
      await project.runTool(...jest, '--testMatch', '**/*.test.cjs')
      project.write('b.test.mjs', compiled(test))
      await project.runTool('--experimental-vm-modules', ...jest, '--testMatch', '**/b.test.mjs')
    },
  }
}

function vitest(pages: readonly Page[], newProject: NewToolProject): Case {
  return {
    name: 'Vitest',
    run: async () => {
      const project = await newProject('vitest', 'vitest@5')
      project.write('stock.test.mts', testFor('vitest', pages))
      await project.bin('vitest', 'run', testTimeout)
    },
  }
}

/** @param pages must include the testing guide */
export function toolCases(pages: readonly Page[], newProject: NewToolProject): Case[] {
  return [
    typescript('5.9', newProject),
    typescript(newest, newProject),
    jest(pages, newProject),
    vitest(pages, newProject),
  ]
}
