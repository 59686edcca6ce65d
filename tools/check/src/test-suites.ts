/** Assigns each test file to `npm test` (the main suite) or `npm run test:release` (the release suite). */
import { existsSync, globSync, readdirSync, readFileSync } from 'node:fs'
import { join, sep } from 'node:path'

export type Suite = 'main' | 'release'

/** Their tests run whole clusters or applications, and belong to the release suite. */
const releaseFolders = ['apps/bazaar', 'apps/storefront', 'benchmarks', 'chaos', 'docs']

/** Moves a file in any other folder to the release suite. Use it for files that take over 40 s. */
const slowSuffix = '.slow.test.ts'

/** They measure time and CPU usage, so they run one at a time after all others. */
export const serialTests: readonly string[] = [
  'apps/bazaar/test/story.test.ts',
  'chaos/test/cohorts.test.ts',
  'chaos/test/flood.test.ts',
  'chaos/test/locks.test.ts',
  'chaos/test/lost-gossip.test.ts',
  'chaos/test/relays.test.ts',
  'chaos/test/cluster/real-clusters.test.ts',
  'chaos/test/delivery/real-drain.test.ts',
  'chaos/test/delivery/upgrade.test.ts',
  'chaos/test/load/real-load.test.ts',
  'chaos/test/soak/real-soak.test.ts',
]

/**
 * Tests of logic on simulated time. Starting a worker and loading the modules takes longer than most of them,
 * so they share workers. Their helpers must not register hooks on import, which happens once per worker.
 */
const unitTests = [
  'packages/*/test/{core,wire}/**/*.test.ts',
  'packages/{kernel,membership,messaging,streams,testkit}/test/**/*.test.ts',
  'packages/{topology,transport}/test/driver/**/*.test.ts',
  'packages/jobs/test/*/*.test.ts',
  'apps/dashboard/test/*/*.test.ts',
  'tools/check/test/rules/*.test.ts',
]

/** A file that changes or measures its process keeps a worker of its own. */
const usesProcess =
  /\bvi\.(?!fn|waitFor)|\bprocess\.\w|\bglobalThis\b|'node:(v8|vm|perf_hooks|async_hooks)'|major-collections/

/** Path fragments of the longest files. They start first, so that no worker idles at the end of a run. */
const longestFirst = [
  slowSuffix,
  'chaos/test/guarantees/',
  'chaos/test/delivery/',
  'apps/storefront/',
  'docs/test/site.',
  'chaos/test/simulate/',
  'chaos/',
  'packages/nodosum/',
  'apps/bazaar/',
  'apps/cli/',
  'docs/',
  'conformance',
  'packages/topology/',
  'packages/store/',
]

/**
 * Packages of which only these files and folders run on the oldest Node. Their other tests use simulated
 * hosts, exercise only promtool, or take minutes. All other packages run in full.
 */
const oldestNodeSubsets: Readonly<Record<string, readonly string[]>> = {
  adapters: ['entries', 'graphql.', 'rate-limit.', 'rate-limit-libraries', 'socket-io.'],
  membership: ['adapters', 'driver'],
  nodosum: [
    'callback-contexts',
    'calls',
    'cluster',
    'corporate-pki',
    'create-node',
    'shutdown',
    'testing',
  ],
  observability: ['adapters', 'core'],
  testkit: [],
  transport: ['adapters'],
}

export interface TestProject {
  readonly name: string
  readonly suite: Suite
  readonly include: string[]
  readonly exclude: string[]
}

export function suiteOf(file: string): Suite {
  const isInReleaseFolder = releaseFolders.some((folder) => file.startsWith(`${folder}/`))
  return isInReleaseFolder || file.endsWith(slowSuffix) ? 'release' : 'main'
}

/** The vitest projects: one per folder with tests, plus `unit`, `slow` and `alone`. They do not overlap. */
export function testProjects(root: string): TestProject[] {
  const folders = ['packages', 'apps', 'tools']
    .flatMap((parent) => readdirSync(join(root, parent)).map((name) => `${parent}/${name}`))
    .concat('benchmarks', 'chaos', 'docs')
    .filter((folder) => existsSync(join(root, folder, 'test')))
  const slow = folders.map((folder) => `${folder}/test/**/*${slowSuffix}`)
  const unit = unitTestFiles(root)
  return [
    ...folders.map((folder) => ({
      name: folder.replace('packages/', ''),
      suite: suiteOf(`${folder}/`),
      include: [`${folder}/test/**/*.test.ts`],
      exclude: [
        ...serialTests,
        ...unit.filter((file) => file.startsWith(`${folder}/`)),
        `**/*${slowSuffix}`,
      ],
    })),
    { name: 'unit', suite: 'main', include: unit, exclude: [] },
    { name: 'slow', suite: 'release', include: slow, exclude: [] },
    { name: 'alone', suite: 'release', include: [...serialTests], exclude: [] },
  ]
}

function unitTestFiles(root: string): string[] {
  return globSync(unitTests, { cwd: root })
    .map((file) => file.replaceAll(sep, '/'))
    .filter((file) => suiteOf(file) === 'main' && !file.includes('/adapters/'))
    .filter((file) => !usesProcess.test(readFileSync(join(root, file), 'utf8')))
}

/** Files with a lower rank start earlier. */
export function startRank(file: string, project: string): number {
  // Vitest reuses a worker only for consecutive files of one project.
  if (project === 'unit') return longestFirst.length + 1
  const rank = longestFirst.findIndex((fragment) => file.includes(fragment))
  return rank === -1 ? longestFirst.length : rank
}

/**
 * The short run keeps what calls into Node.js: sockets, TLS, files, threads and the codec. The compiler checks
 * the other code against the ECMAScript version that the oldest Node has.
 */
const shortOldestNodeSubsets: typeof oldestNodeSubsets = {
  ...oldestNodeSubsets,
  admin: ['adapters', 'http-api', 'open-admin'],
  jobs: ['open-outbox', 'schedules/plan'],
  membership: ['adapters'],
  messaging: ['base', 'open-messaging', 'request/requests.', 'durable/stored-messages'],
  nodosum: ['callback-contexts', 'calls', 'corporate-pki', 'create-node', 'testing/test-cluster'],
  quorum: ['open-quorum'],
  store: ['conformance', 'damaged-files', 'encrypted-store', 'sqlite-thread', 'voter-disk'],
  streams: ['wire'],
  topology: ['open-relays'],
  'transport-h2': ['adapters', 'conformance.', 'driver'],
  'transport-quic': ['adapters', 'conformance.', 'driver/authentication'],
}

/** Path prefixes of the tests that also run on the oldest supported Node. */
export function oldestNodeFilters(root: string, isLong: boolean): string[] {
  const subsets = isLong ? oldestNodeSubsets : shortOldestNodeSubsets
  return readdirSync(join(root, 'packages')).flatMap((name) =>
    (subsets[name] ?? ['']).map((prefix) => `packages/${name}/test/${prefix}`),
  )
}
