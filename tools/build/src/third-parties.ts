/** esbuild plugins for bundled libraries. */
import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { isBuiltin } from 'node:module'
import { basename, join } from 'node:path'
import type { Plugin } from 'esbuild'

/** Bundled CommonJS has no `require` inside an ES module, in our build or in a user's bundle. */
export const requiredBuiltins: Plugin = {
  name: 'builtins that CommonJS requires',
  setup(build) {
    build.onResolve({ filter: /^[a-z:_/0-9]+$/ }, ({ path, kind }) =>
      kind === 'require-call' && isBuiltin(path) ? { path, namespace: 'builtin' } : undefined,
    )
    build.onLoad({ filter: /.*/, namespace: 'builtin' }, ({ path }) => ({
      // `process.getBuiltinModule` would make the package fail to load on Node before 20.16.
      contents: `import builtin from 'node:${path.replace('node:', '')}'; module.exports = builtin`,
    }))
  },
}

/**
 * Copies our own `.cjs` files next to the output. Bundling them would rename their `require`, and the bundlers
 * of users would no longer find the module that it loads.
 */
export const ownCommonJs: Plugin = {
  name: 'own CommonJS files',
  setup(build) {
    const { outdir = 'dist' } = build.initialOptions
    build.onResolve({ filter: /^\..*\.cjs$/ }, ({ path, resolveDir }) => {
      if (/node_modules[\\/]\.pnpm/.test(resolveDir)) return undefined
      mkdirSync(outdir, { recursive: true })
      copyFileSync(join(resolveDir, path), join(outdir, basename(path)))
      return { path: `./${basename(path)}`, external: true }
    })
  },
}

/** Writes the licences of bundled libraries to `dist`, and fails the build if one is not in `allowed`. */
export function thirdParties(
  allowed: readonly string[],
  licenceFile = 'THIRD-PARTY-LICENSES.txt',
): Plugin {
  // One plugin may serve several builds into the same folder.
  const found = new Map<string, string>()
  return {
    name: 'third parties',
    setup(build) {
      build.onLoad({ filter: /[\\/]node_modules[\\/]/ }, ({ path }) => {
        const [, folder, name] =
          /^(.*[\\/]node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/]+))[\\/]/.exec(path) ?? []
        if (folder !== undefined && name !== undefined) found.set(name, folder)
        return undefined
      })
      build.onEnd(() => {
        const unlisted = [...found.keys()].filter((name) => !allowed.includes(name))
        if (unlisted.length > 0) {
          const text = `${unlisted.join(', ')}: neither a dependency nor listed as bundled`
          return { errors: [{ text }] }
        }
        const licences = [...found].sort().map(([name, folder]) => licenceOf(name, folder))
        if (licences.length === 0) return undefined
        mkdirSync('dist', { recursive: true })
        writeFileSync(join('dist', licenceFile), licences.join('\n\n'))
        return undefined
      })
    },
  }
}

function licenceOf(name: string, folder: string): string {
  const { version } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
  const file = readdirSync(folder).find((each) => /^licen[cs]e/i.test(each))
  if (file === undefined) throw new Error(`${name} has no licence text to ship`)
  return `${name} ${version}\n\n${readFileSync(join(folder, file), 'utf8').trim()}\n`
}
