import { describe, expect, it } from 'vitest'
import { commandsInGroup, commandsOf, pageCommands } from '../src/page-commands.ts'
import { fixtureTree, problemsOf } from './fixture-tree.ts'

const ledger = `
- test: a.test.ts
  group: brewing
  commands: [tea brew …]
- reason: It is hot.
  commands: [tea pour]
`
const test = "it('brews', () => {})\n"
const page = `# Tea

\`\`\`sh
tea brew green   # for two
tea pour
\`\`\`
`

describe('commands in pages', () => {
  it('are parsed without comments, with a loop as one command', () => {
    const tree = fixtureTree({
      'a.md': `- a list:

  \`\`\`sh
  # nothing
  tea brew \\
    green
  for cup in 1 2; do
    tea pour
  done
  \`\`\`
`,
    })
    expect(commandsOf(tree)).toEqual([
      { file: 'a.md', line: 5, text: 'tea brew \\\ngreen' },
      { file: 'a.md', line: 7, text: 'for cup in 1 2; do\ntea pour\ndone' },
    ])
  })

  it('pass with a test or a reason', () => {
    const files = { 'docs/commands.yaml': ledger, 'a.test.ts': test, 'a.md': page }
    expect(problemsOf(pageCommands, files)).toEqual([])
    const run = commandsInGroup(fixtureTree(files), 'brewing')
    expect(run.map(({ text }) => text)).toEqual(['tea brew green'])
  })

  it('are reported without an entry, as are unused entries', () => {
    const files = { 'docs/commands.yaml': ledger, 'a.md': page.replace('pour', 'spill') }
    expect(problemsOf(pageCommands, files)).toEqual([
      'a.md:5 "tea spill" is untested; add it to docs/commands.yaml, with a test or a reason',
      'docs/commands.yaml no page shows "tea pour"',
      'docs/commands.yaml no test file a.test.ts',
    ])
  })

  it.each(['npm install nodosum', 'npm install pg @nodosum/store', 'npx @nodosum/cli top'])(
    'must not fetch an unpublished package: %s',
    (command) => {
      const problems = (text: string): string[] =>
        problemsOf(pageCommands, {
          'docs/commands.yaml': '[{ reason: Any., commands: [np…] }]',
          'a.md': `\`\`\`sh\n${text}\n\`\`\`\n`,
        })
      expect(problems(command)).toEqual([expect.stringContaining('is not on npm')])
      expect(problems('npm install nodosum@git+file:///clone zod')).toEqual([])
    },
  )

  it('need no entry for npm install if the page has a program', () => {
    const install = '```sh\nnpm install tea\n```\n'
    const files = {
      'docs/commands.yaml': '[]',
      'a.md': `${install}\n\`\`\`ts snippet\nbrew()\n\`\`\`\n`,
      'b.md': install,
    }
    expect(problemsOf(pageCommands, files)).toEqual([
      'b.md:2 "npm install tea" is untested; add it to docs/commands.yaml, with a test or a reason',
    ])
  })
})
