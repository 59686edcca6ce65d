// @module-tag ci
import { describe, expect, it } from 'vitest'
import { errorOf, type Mistake } from './mistaken-nodes.ts'
import { mistakes } from './mistakes.ts'

const all = Object.values(mistakes).flat()

describe('a mistake gets an error that names the cause and the remedy', () => {
  it.each(all.map((one) => [one.mistake, one] as const))('%s', async (_, { code, says, make }) => {
    const error = await errorOf(make)
    expect([error.code, error.message]).toEqual([code, error.message])
    for (const words of says) expect(error.message).toContain(words)
  })
})

describe('docs/mistakes.md', () => {
  it('lists these mistakes', async () => {
    expect(all.length).toBeGreaterThanOrEqual(25)
    await expect(page()).toMatchFileSnapshot('../../docs/mistakes.md')
  })
})

function page(): string {
  const sections = Object.entries(mistakes).map(
    ([title, rows]) =>
      `## ${title}\n\n| mistake | code | the message contains |\n| --- | --- | --- |\n${rows.map(row).join('\n')}\n`,
  )
  return `# Common mistakes

\`tests/diagnosis/mistakes.test.ts\` makes each of these mistakes and writes this page
(\`npm run vitest -- tests/diagnosis/mistakes.test.ts -u\`).
[Errors](errors.md) explains the codes.

${sections.join('\n')}`
}

function row({ mistake, code, says }: Mistake): string {
  const words = says.map((text) => `\`${text.replaceAll('|', '\\|')}\``).join(', ')
  return `| ${mistake} | \`${code}\` | ${words} |`
}
