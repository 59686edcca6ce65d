/** The tsup options shared by all published packages. */
import { realpathSync } from 'node:fs'
import type { Options } from 'tsup'
import { declarationEntries, writeDeclarations } from './declarations.ts'
import { embeddedPage } from './embedded-page.ts'
import { ownCommonJs, requiredBuiltins, thirdParties } from './third-parties.ts'

interface PackageBuild {
  /** Entry points: output name in `dist` to source file. */
  readonly entry: Record<string, string>
  /**
   * devDependencies to copy into `dist`. `npm audit` and `overrides` cannot reach them, so each needs a
   * reason in docs/decisions/0050.
   */
  readonly bundled?: readonly string[]
  /** Optional dependencies from the workspace. Their code stays external, and their types are copied in, since they may be missing. */
  readonly optional?: string[]
}

/** Builds a library. tsup calls the result with its command-line options, in the package's folder. */
export function packageBuild(build: PackageBuild): (overrides: Options) => Options {
  const { entry, optional = [] } = build
  return ({ dts }) => {
    if (dts === false) return programBuild(build)
    writeDeclarations('.')
    // tsup copies in the types that it finds outside node_modules.
    const paths = Object.fromEntries(
      optional.map((name) => [name, [realpathSync(`node_modules/${name}/dist/index.d.ts`)]]),
    )
    return {
      ...programBuild(build),
      dts: { entry: declarationEntries(entry), compilerOptions: { paths } },
    }
  }
}

/** Builds ES modules without type declarations. */
export function programBuild({ entry, bundled = [], optional = [] }: PackageBuild): Options {
  return {
    entry,
    format: ['esm'],
    clean: true,
    target: 'node26',
    platform: 'node',
    // Bundlers do not recognise every built-in module without the `node:` prefix.
    removeNodeProtocol: false,
    esbuildOptions: (options) => {
      // Not all bundlers parse `using`, and neither does Node 22, which must reach the version check.
      options.supported = { ...options.supported, using: false }
      options.external = [...(options.external ?? []), ...optional]
    },
    esbuildPlugins: [embeddedPage, ownCommonJs, requiredBuiltins, thirdParties(bundled)],
  }
}
