/** Bundles an area's tests with sources in which each mutant can be switched on at run time. */
import { globSync } from 'node:fs'
import { join } from 'node:path'
import { build, type Plugin } from 'esbuild'
import { type Area, root } from './area.ts'
import { type Mutant, placeMutants, type SourceFile } from './stryker.ts'

export async function instrument(area: Area, outfile: string): Promise<Mutant[]> {
  const { files, mutants } = await placeMutants(expand(area.sources).map((name) => ({ name })))
  const imports = [join(root, 'tools/check/src/reject-bare-patterns.ts'), ...expand(area.tests)]
  await build({
    stdin: {
      contents: imports.map((file) => `import ${JSON.stringify(file)}`).join('\n'),
      resolveDir: root,
    },
    outfile,
    bundle: true,
    format: 'esm',
    platform: 'node',
    conditions: ['nodosum-source'],
    // The packages declare `sideEffects: false`, which would drop their test files.
    ignoreAnnotations: true,
    keepNames: true,
    banner: {
      js: "const require = process.getBuiltinModule('module').createRequire(import.meta.url)",
    },
    plugins: [substitute(files)],
  })
  return mutants
}

function expand(patterns: readonly string[]): string[] {
  return patterns.flatMap((pattern) => {
    const files = globSync(pattern, { cwd: root })
    if (files.length === 0) throw new Error(`No file matches ${pattern}`)
    return files.sort().map((file) => join(root, file))
  })
}

function substitute(files: readonly SourceFile[]): Plugin {
  return {
    name: 'mutants',
    setup(bundler) {
      bundler.onResolve({ filter: /^vitest$/ }, () => ({
        path: import.meta.resolve('./test-api.ts'),
        external: true,
      }))
      bundler.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const file = files.find(({ name }) => name === path)
        return file && { contents: file.content, loader: 'ts' }
      })
    },
  }
}
