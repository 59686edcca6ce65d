/** The tsup options shared by all published packages. */
import type { Options } from 'tsup'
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
  /** Optional dependencies. Their code stays external, and their types are copied in, since they may be missing. */
  readonly optional?: string[]
}

export function packageBuild({ entry, bundled = [], optional = [] }: PackageBuild): Options {
  return {
    entry,
    format: ['esm'],
    dts: optional.length === 0 || { resolve: optional },
    clean: true,
    target: 'node22',
    platform: 'node',
    // Bundlers do not recognise every built-in module without the `node:` prefix.
    removeNodeProtocol: false,
    esbuildOptions: (options) => {
      options.external = [...(options.external ?? []), ...optional]
    },
    esbuildPlugins: [embeddedPage, ownCommonJs, requiredBuiltins, thirdParties(bundled)],
  }
}
