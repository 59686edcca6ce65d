/** The multi-process scenarios of the manual: copies that join, and the production setup. */
import { SourceTree } from '../../../check/src/source-tree.ts'
import { requirePrograms } from '../../../test-support/src/system-programs.ts'
import type { Case } from '../case.ts'
import { variablesOf, withInstallation } from '../examples.ts'
import type { Manager, Project } from '../project.ts'

/** The event that a node logs when it runs without QUIC. */
const withoutQuic = 'transport.unavailable'

/** Installs with and without the QUIC binding. */
const installs: readonly { what: string; manager: Manager; words: string[]; hasQuic: boolean }[] = [
  { what: 'with QUIC', manager: 'npm', words: [], hasQuic: true },
  { what: 'as on Arm', manager: 'npm', words: ['--cpu=arm64'], hasQuic: false },
  {
    what: 'without optional dependencies',
    manager: 'pnpm',
    words: ['--no-optional'],
    hasQuic: false,
  },
]

export function facadeCases(
  root: string,
  newProject: (name: string, manager: Manager) => Project,
): Case[] {
  const tree = new SourceTree(root)
  const deployment = tree.read('docs/production/deployment.md')
  const certificates = tree.read('docs/production/certificates.md')
  const copies = installs.map(({ what, manager, words, hasQuic }) => ({
    name: `two copies join, ${what}`,
    run: async () => {
      const project = newProject(`facade ${what}`.replaceAll(' ', '-'), manager)
      await project.install('nodosum', 'zod', ...words)
      await runQuickStart(tree, project, hasQuic)
    },
  }))
  const production: Case = {
    name: 'three nodes with certificates, as the manual says',
    run: async () => {
      const project = newProject('production', 'npm')
      await project.install('nodosum', 'zod', '@nodosum/cli')
      await threeNodes(project, sectionOf(deployment, 'Three nodes on one machine'))
    },
  }
  const openssl: Case = {
    name: 'OpenSSL certificates are accepted, as the manual says',
    run: async () => {
      requirePrograms('openssl')
      const project = newProject('openssl', 'npm')
      await project.install('nodosum', '@nodosum/cli')
      await project.run('sh', '-ec', blockOf(sectionOf(certificates, 'Using your own CA'), 'sh'))
      await project.bin('nodosum', 'cert', 'inspect', 'certs/shop-3.crt')
    },
  }
  return [production, openssl, ...copies]
}

/** Runs two copies of the README's first program in a project that has `nodosum` and `zod`. */
export async function runQuickStart(
  tree: SourceTree,
  project: Project,
  hasQuic: boolean,
): Promise<void> {
  const page = withInstallation(tree, 'packages/nodosum/README.md')
  project.setVariables(variablesOf(page))
  project.write('app.mts', blockOf(sectionOf(page, 'Quick start'), 'ts snippet'))
  const first = project.start('app.mts')
  const copies = [first]
  try {
    await first.prints('members: 1')
    copies.push(project.start('app.mts'))
    await Promise.all(copies.map((copy) => copy.prints('members: 2')))
    // A signal during the program's first request could make it throw.
    await Promise.all(copies.map((copy) => copy.prints(', I am ')))
  } finally {
    await Promise.all(copies.map((copy) => copy.stop()))
  }
  const ends = await Promise.all(copies.map(({ ended }) => ended))
  if (ends.join() !== 'SIGTERM,SIGTERM') {
    const output = copies.map((copy) => copy.output).join('\n')
    throw new Error(`the copies exited with ${ends.join()}:\n${output}`)
  }
  if (first.output.includes(withoutQuic) === hasQuic) {
    throw new Error(
      `QUIC is ${hasQuic ? 'unavailable' : 'unexpectedly available'}:\n${first.output}`,
    )
  }
}

async function threeNodes(project: Project, section: string): Promise<void> {
  await project.run('sh', '-ec', blockOf(section, 'sh'))
  project.write('shop.mts', blockOf(section, 'ts snippet'))
  const nodes = [1, 2, 3].map((n) => project.start('shop.mts', `shop-${n}`, `${7_000 + n}`))
  try {
    // The program expects two members, so that it starts with one machine missing.
    await Promise.all(nodes.map((node, n) => node.prints(`shop-${n + 1} is one of`)))
  } finally {
    await Promise.all(nodes.map((node) => node.stop()))
  }
  const output = nodes.map((node) => node.output).join('\n')
  if (output.includes('is one of 1'))
    throw new Error(`the nodes did not form one cluster:\n${output}`)
  if (output.includes(withoutQuic)) throw new Error(`QUIC is unavailable:\n${output}`)
}

/** The text below a heading. */
function sectionOf(page: string, title: string): string {
  const section = page.split(/\n###? /).find((each) => each.startsWith(`${title}\n`))
  if (section === undefined) throw new Error(`the page has no section "${title}"`)
  return section
}

/** The first code block with this info string. */
function blockOf(section: string, kind: string): string {
  const [, code] = new RegExp(`^\`\`\`${kind}\\n([\\s\\S]*?)^\`\`\`$`, 'm').exec(section) ?? []
  if (code === undefined) throw new Error(`the section has no block \`\`\`${kind}`)
  return code
}
