import type { Problem, Rule } from '../rule.ts'
import type { SourceTree } from '../source-tree.ts'

/** The third-party packages that users get with ours. */
const libraries = [
  '@hono/node-server',
  '@matrixai/quic-darwin-arm64',
  '@matrixai/quic-darwin-x64',
  '@matrixai/quic-linux-x64',
  '@matrixai/quic-win32-x64',
  '@opentelemetry/api',
  '@standard-schema/spec',
  'croner',
  'hono',
  'p-queue',
  'pprof-format',
  'zod',
]
/** These must not reach an application through a library. */
const onlyForCli = [
  'chokidar',
  'commander',
  'eventsource-parser',
  'get-port',
  'pg',
  'slice-ansi',
  'wrap-ansi',
]

type Ranges = Readonly<Record<string, string>>

interface Manifest {
  readonly dependencies?: Ranges
  readonly optionalDependencies?: Ranges
  readonly peerDependencies?: Ranges
  readonly peerDependenciesMeta?: Readonly<Record<string, { readonly optional?: boolean }>>
}

/** A new dependency is installed and audited by every user, so adding one is a decision of its own. */
export const knownDependencies: Rule = { name: 'known dependencies', check }

function check(tree: SourceTree): Problem[] {
  return tree.published.flatMap((folder) => {
    const file = `${folder}/package.json`
    const known = folder === 'apps/cli' ? [...libraries, ...onlyForCli] : libraries
    return installedThirdParties(JSON.parse(tree.read(file)) as Manifest)
      .filter((name) => !known.includes(name))
      .map((name) => ({
        file,
        message: `${name} is a new dependency; if users need it, list it in tools/check/src/rules/known-dependencies.ts`,
      }))
  })
}

/** Package managers install every peer that is not optional. */
function installedThirdParties(manifest: Manifest): string[] {
  const {
    dependencies,
    optionalDependencies,
    peerDependencies = {},
    peerDependenciesMeta,
  } = manifest
  const peers = Object.entries(peerDependencies).filter(
    ([name]) => peerDependenciesMeta?.[name]?.optional !== true,
  )
  return [...Object.entries({ ...dependencies, ...optionalDependencies }), ...peers]
    .filter(([, range]) => !range.startsWith('workspace:'))
    .map(([name]) => name)
}
