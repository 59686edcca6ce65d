import { describe, expect, it } from 'vitest'
import { fixtureTree } from '../../check/test/fixture-tree.ts'
import { pagesOf } from '../src/examples.ts'

const page = `# A

Or \`npm install something-else\`, in a sentence.

\`\`\`sh
cd app
npm install --save-dev @a/b  c
\`\`\`

\`\`\`ts snippet
one()
\`\`\`

\`\`\`sh
npm install later@git+file:///path/to/clone
\`\`\`

\`\`\`ts snippet
// Part of a program
two()
\`\`\`

\`\`\`ts snippet
closeOnSignals(node)
\`\`\`

\`\`\`ts snippet
closeOnSignals(process.argv[2])
\`\`\`

\`\`\`ts
three()
\`\`\`

\`\`\`js snippet
four()
\`\`\`
`

describe('the programs of a page', () => {
  it('exclude fragments, and are classified by how they run', () => {
    const [found] = pagesOf(fixtureTree({ 'a/README.md': page, 'b.md': '# B\n' }))
    const examples = found?.examples.map(({ line, kind }) => `${line}: ${kind}`)
    expect(examples).toEqual(['11: ends', '24: serves', '28: asks', '36: ends'])
    expect(found?.examples.map(({ language }) => language)).toEqual(['ts', 'ts', 'ts', 'js'])
  })

  it('come with the arguments of the install commands', () => {
    const [found] = pagesOf(fixtureTree({ 'a/README.md': page }))
    expect(found?.installs).toEqual([['--save-dev', '@a/b', 'c'], ['later']])
    const [bare] = pagesOf(fixtureTree({ 'a.md': '```ts snippet\none()\n```\n' }))
    expect(bare?.installs).toEqual([])
  })

  it('come with the commands of the installation that the page links to', () => {
    const program = '\n\n```sh\nnpm install pg\n```\n\n```ts snippet\none()\n```\n'
    const pages = pagesOf(
      fixtureTree({
        'docs/start/installation.md':
          '## Install\n\n```sh\nnpm install --allow-git=root a@git+file:///clone zod\nexport A_PROFILE=dev\n```\n',
        'a.md': `[Install it](docs/start/installation.md#install).${program}`,
        'b.md': `The examples need \`@a/b\` and \`c\`. [Install](docs/start/installation.md#single-layers) them.${program}`,
      }),
    )
    expect(pages.map(({ installs, variables }) => [installs, variables])).toEqual([
      [[['a', 'zod'], ['pg']], { A_PROFILE: 'dev' }],
      [[['@a/b', 'c'], ['pg']], {}],
    ])
  })

  it('come with the servers that the page starts', () => {
    const shell = 'Not nats-server.\n\n```sh\nredis-server\n```\n\n'
    const [found] = pagesOf(fixtureTree({ 'a.md': `${shell}\`\`\`js snippet\none()\n\`\`\`\n` }))
    expect(found?.servers).toEqual(['redis-server'])
  })
})
