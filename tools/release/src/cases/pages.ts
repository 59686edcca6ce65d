/** Runs every program in a page, with only the packages that the page installs. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { compiled } from '../../../test-support/src/compiled.ts'
import type { Case } from '../case.ts'
import type { Example, Page } from '../examples.ts'
import type { Manager, Project } from '../project.ts'
import { startServer } from '../servers.ts'
import { customStackPage, runCustomStack } from './custom-stack.ts'

/** The first program of these pages must work without the facade. */
const standalonePages = ['admin', 'jobs', 'messaging', 'quorum', 'store', 'topology'].map(
  (name) => `packages/${name}/README.md`,
)

/** @param ran receives the number of programs run for each page */
export function pageCases(
  pages: readonly Page[],
  newProject: (name: string, manager: Manager) => Project,
  ran: Map<string, number>,
): Case[] {
  // The package managers run sequentially, because both use the page's ports.
  const run = async (page: Page, at: number): Promise<void> => {
    if (page.installs.length === 0) throw new Error('the page does not link to its installation')
    const programs = page.examples.filter(({ kind }) => kind !== 'asks')
    for (const manager of managersFor(page)) {
      const project = newProject(`page-${at}`, manager)
      project.setVariables(page.variables)
      // pnpm fails on third-party build scripts unless told otherwise.
      if (page.servers.length > 0) project.write('pnpm-workspace.yaml', 'strictDepBuilds: false\n')
      const isStandalone = standalonePages.includes(page.file)
      if (isStandalone) await runStandalone(page, project)
      const done = isStandalone ? 1 : 0
      for (const words of page.installs.slice(done)) await project.install(...words)
      if (programs.some(({ code }) => code.includes("from 'nodosum/adapters/")))
        await project.install('@nodosum/adapters')
      const servers = await Promise.all(
        page.servers.map((name) => startServer(name, project.folder)),
      )
      for (const { variables } of servers) project.setVariables(variables)
      for (const program of programs.slice(done)) await runExample(project, program)
      if (page.file === customStackPage) await runCustomStack(page, project)
      for (const server of servers) await server.stop()
    }
    ran.set(page.file, programs.length)
  }
  const missing = standalonePages.filter((file) => !pages.some((page) => page.file === file))
  if (missing.length > 0) throw new Error(`no program in ${missing.join(', ')}`)
  return pages.map((page, at) => ({
    name: `${page.file}, with ${managersFor(page).join(' and ')}${standalonePages.includes(page.file) ? ', first without nodosum' : ''}`,
    run: () => run(page, at),
  }))
}

/** Runs the first `npm install` and the first program. npm hoists, so it also reveals a transitive `nodosum`. */
async function runStandalone(page: Page, project: Project): Promise<void> {
  const [install] = page.installs
  const [program] = page.examples
  if (install === undefined || program === undefined || program.kind === 'asks') {
    throw new Error('the page needs an `npm install` and a program that runs without arguments')
  }
  await project.install(...install)
  if (existsSync(join(project.folder, 'node_modules/nodosum'))) {
    throw new Error(`"npm install ${install.join(' ')}" installs nodosum`)
  }
  if (/from '@nodosum\/testkit'/.test(program.code)) {
    throw new Error(
      'the program uses the simulation of @nodosum/testkit, not real sockets or files',
    )
  }
  await runExample(project, program)
}

/** pnpm exposes only the packages that a page names. Package READMEs must work with both managers. */
function managersFor({ file }: Page): readonly Manager[] {
  return file.startsWith('docs/') ? ['pnpm'] : ['npm', 'pnpm']
}

export async function runExample(
  project: Project,
  { line, code, kind, language }: Example,
): Promise<void> {
  const hasDecorators = /^@\w+\(/m.test(code)
  const file = `line-${line}.m${hasDecorators ? 'js' : language}`
  project.write(file, hasDecorators ? compiled(code) : code)
  if (kind === 'ends') {
    await project.run('node', file)
    return
  }
  const program = project.start(file)
  try {
    await program.prints('\n')
  } finally {
    await program.stop()
  }
  const how = await program.ended
  if (how !== 'SIGTERM') throw new Error(`${file} exited with ${how}:\n${program.output}`)
}
