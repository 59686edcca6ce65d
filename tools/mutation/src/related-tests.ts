import { globSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'

/**
 * Returns the test files that are related to a source, the most promising first: those of its package, and
 * those of the facade whose names share a word with it. Imports alone would select nearly all tests, because
 * each package's entry imports all of its files.
 */
export function relatedTests(root: string, source: string): string[] {
  const [, name, ...path] = source.split('/')
  const words = wordsOf(source)
  return globSync(`packages/{${name},nodosum}/test/**/*.test.ts`, { cwd: root })
    .map((file) => {
      const text = readFileSync(join(root, file), 'utf8').toLowerCase()
      const isOwn = file.startsWith(`packages/${name}/`)
      const inName = words.filter((word) => wordsOf(file).includes(word)).length
      const inText = words.filter((word) => text.includes(word)).length
      const importsSource = text.includes(`/${path.join('/')}'`)
      const score = 100 * Number(isOwn) + 10 * Number(importsSource) + 2 * inName + inText
      return {
        file,
        score,
        isRelated: (isOwn || inName > 0) && !text.includes('@module-tag release'),
      }
    })
    .filter(({ isRelated }) => isRelated)
    .sort((a, b) => b.score - a.score || a.file.localeCompare(b.file))
    .map(({ file }) => file)
}

function wordsOf(file: string): string[] {
  return basename(file).replace(/\..*/, '').split('-')
}
