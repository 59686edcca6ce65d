/** Generates the section of `docs/options.md` on timeouts that no option sets. */
import { globSync, readFileSync } from 'node:fs'
import { basename, join, sep } from 'node:path'
import { parse } from 'yaml'

/** By package. `fixed-timeouts.yaml` describes a row. */
type Rows = Readonly<Record<string, readonly string[]>>

const listFile = 'tools/check/src/fixed-timeouts.yaml'
const timeoutConstant = /^(?:export )?const (\w*timeout\w*ms\w*)\b[^=\n]*= \d/gim
/** The default or the upper bound of an option. */
const ofAnOption = /default|MsMax$/i
const testCode = /\/(testkit|testing|conformance)\//

/** @throws if a listed constant does not exist, or a constant with "timeout" in its name is not listed */
export function fixedTimeouts(root: string): string {
  const sources = globSync('packages/*/src/**/*.ts', { cwd: root })
    .map((file) => file.replaceAll(sep, '/'))
    .filter((file) => !testCode.test(file))
    .sort()
    .map((file) => ({ file, text: readFileSync(join(root, file), 'utf8') }))
  const unlisted = new Set(
    sources.flatMap(({ file, text }) =>
      [...text.matchAll(timeoutConstant)].flatMap(([, name = '']) =>
        ofAnOption.test(name) ? [] : `${name} in ${file}`,
      ),
    ),
  )
  const linkTo = (folder: string, constant: string): string => {
    const [baseName, name] = constant.split(' ')
    for (const { file, text } of sources) {
      if (!file.startsWith(`packages/${folder}/`) || basename(file, '.ts') !== baseName) continue
      const value = new RegExp(`\\b${name}(?:: \\w+)? = (.+)`).exec(text)?.[1]
      const numbers = value?.match(/\d[\d_]*( \* [\d_]+)?/g)
      if (!numbers) continue
      unlisted.delete(`${name} in ${file}`)
      return `[${numbers.join(' / ').replaceAll('_', ',').replace('*', '×')}](../${file})`
    }
    throw new Error(`no ${baseName}.ts in ${folder} has the constant ${name}; update ${listFile}`)
  }
  const listed = parse(readFileSync(join(root, listFile), 'utf8')) as Rows
  const rows = Object.entries(listed).flatMap(([folder, lines]) =>
    lines.map((line) => {
      const [what, why, constants = ''] = line.split(' | ')
      const links = constants.split(', ').map((constant) => linkTo(folder, constant))
      return `| ${what} | ${links.join(' / ')} | ${why} |`
    }),
  )
  if (unlisted.size > 0) {
    throw new Error(
      `make these timeouts options, or list them in ${listFile}: ${[...unlisted].join(', ')}`,
    )
  }
  return `## Fixed timeouts

These have no option. The table omits poll intervals, retry delays, cache lifetimes, the thresholds of heuristics and health checks, and the CLI's own waits.

| what | ms | why it is fixed |
| --- | --- | --- |
${rows.join('\n')}

Two more are part of SQL statements. SQLite waits 2 s for a locked file, which a writer holds only briefly. A PostgreSQL migration waits 100 ms at a time for a
table lock, for up to 10 s, because other statements queue behind it.
`
}
