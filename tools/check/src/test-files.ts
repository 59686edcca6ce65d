/** Decides from a test file's folder and `@module-tag` lines when it runs, and in which kind of worker. */
import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { SourceTree } from './source-tree.ts'

/** Each tier includes the ones before it. */
export const tiers = ['fast', 'ci', 'release'] as const
export type Tier = (typeof tiers)[number]

/** The Vitest projects. Files that are `alone` measure time or CPU usage, and run one at a time after all others. */
export const workerKinds = ['isolated', 'mocking', 'shared', 'alone'] as const
type WorkerKind = (typeof workerKinds)[number]

export interface TestFile {
  readonly path: string
  /** The first tier that runs it. */
  readonly tier: Tier
  readonly worker: WorkerKind
}

/** Their tests run whole applications or inject faults, so they default to the release tier. */
const scenarioFolders = /^(apps\/bazaar|apps\/storefront|benchmarks|chaos|docs)\//

/** A file that changes or measures its process needs one of its own. */
const usesProcess =
  /\bvi\.(?!fn|wait|setConfig)|\bprocess\.(?!execPath|pid|platform|arch|getuid|ts\b)\w|\bglobalThis\b|'node:(v8|vm|perf_hooks|async_hooks)'|major-collections|@opentelemetry|@sentry/

/** The end of a CPU profile also stops V8's coverage, for all later files of that process. */
const takesProfile = /\bcpuProfile\b|\/debug\/profile|\['profile',/

/** Vitest can replace or reload only the modules that it has transformed. */
const mocksModules = /\bvi\.(mock|doMock|resetModules)\(/

/** A shared worker imports a helper once, so its hooks would apply only to the first file. */
const registersHooks = /^((before|after)(All|Each)\(|(export )?const \w+ = onePostgres\()/m

/** The text of a test file, followed by the texts of the helpers that it imports, directly or not. */
export function readWithHelpers(file: string): string[] {
  const files = new Set([file])
  const texts: string[] = []
  for (const importer of files) {
    const text = readFileSync(importer, 'utf8')
    texts.push(text)
    for (const [, path = ''] of text.matchAll(/ '(\.\.?\/[^']+\.ts)'$/gm)) {
      const helper = join(dirname(importer), path)
      if (!path.includes('/src/') && existsSync(helper)) files.add(helper)
    }
  }
  return texts
}

/** Vitest would ignore a second tag on a line, and the file would run in the wrong way unnoticed. */
function tagsOf(path: string, text: string): string[] {
  const known = [...tiers, ...workerKinds]
  return [...text.matchAll(/^\s*(?:\/\/|\/?\*+)\s*@module-tag([^*\n]*)/gm)].map(([line, rest]) => {
    const tag = known.find((name) => name === rest?.trim())
    if (tag !== undefined) return tag
    throw new Error(`${path}: "${line.trim()}" must name exactly one of ${known.join(', ')}`)
  })
}

function classify(root: string, path: string): TestFile {
  const [text = '', ...helpers] = readWithHelpers(join(root, path))
  const tags = tagsOf(path, text)
  const isScenario = scenarioFolders.test(path)
  const needsProcess = usesProcess.test(text) || takesProfile.test(text)
  const canShare = !isScenario && !needsProcess && !registersHooks.test(helpers.join(''))
  return {
    path,
    tier: tiers.find((tier) => tags.includes(tier)) ?? (isScenario ? 'release' : 'fast'),
    worker:
      workerKinds.find((kind) => tags.includes(kind)) ??
      (mocksModules.test(text) ? 'mocking' : canShare ? 'shared' : 'isolated'),
  }
}

function countsForCoverage({ path, tier }: TestFile): boolean {
  return tier !== 'release' && !scenarioFolders.test(path)
}

/** The files of one Vitest run. The release tier runs every file once, in `coverage` or in `long`. */
export type Suite = 'all' | 'fast' | 'ci' | 'coverage' | 'long'

const suites: Readonly<Record<Suite, (file: TestFile) => boolean>> = {
  all: () => true,
  fast: ({ tier }) => tier === 'fast',
  ci: ({ tier }) => tier === 'ci',
  coverage: countsForCoverage,
  long: (file) => !countsForCoverage(file),
}

export function testFiles(root: string, suite: Suite): TestFile[] {
  return new SourceTree(root).files
    .filter((path) => /\.test\.tsx?$/.test(path))
    .map((path) => classify(root, path))
    .filter(suites[suite])
}
