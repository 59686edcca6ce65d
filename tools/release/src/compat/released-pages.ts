/** Runs the programs of a release's manual and READMEs on the build under test. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { runExample } from '../cases/pages.ts'
import { outputOf } from '../child-process.ts'
import type { Page } from '../examples.ts'
import { Project } from '../project.ts'
import { startServer } from '../servers.ts'
import { buildFolder, isOwnPackage } from './install-build.ts'
import type { Outcome } from './verdict.ts'

/** One page at a time, because several of them use the same fixed ports. */
export async function runPages(checkout: string, pages: readonly Page[]): Promise<Outcome[]> {
  if (pages.length === 0) return []
  const folder = mkdtempSync(join(tmpdir(), 'nodosum-pages-'))
  try {
    const registry = (await outputOf('npm', ['config', 'get', 'registry'], { cwd: folder })).trim()
    await installFor(pages, new Project(folder, 'pnpm', registry), checkout)
    const outcomes: Outcome[] = []
    for (const [index, page] of pages.entries()) {
      const project = new Project(join(folder, `page-${index}`), 'pnpm', registry)
      outcomes.push(...(await runPage(page, project)))
    }
    return outcomes
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

async function installFor(
  pages: readonly Page[],
  parent: Project,
  checkout: string,
): Promise<void> {
  const words = new Set(pages.flatMap(({ installs }) => installs.flat()))
  const libraries = [...words].filter((word) => !word.startsWith('-') && !isOwnPackage(word))
  parent.write('pnpm-workspace.yaml', 'strictDepBuilds: false\n')
  if (libraries.length > 0) await parent.install('--prefer-offline', ...libraries)
  const modules = join(parent.folder, 'node_modules')
  mkdirSync(modules, { recursive: true })
  for (const name of ['nodosum', '@nodosum']) {
    symlinkSync(join(checkout, buildFolder, 'node_modules', name), join(modules, name))
  }
}

async function runPage(page: Page, project: Project): Promise<Outcome[]> {
  const servers = await Promise.all(page.servers.map((name) => startServer(name, project.folder)))
  for (const { variables } of [page, ...servers]) project.setVariables(variables)
  const outcomes: Outcome[] = []
  for (const example of page.examples.filter(({ kind }) => kind !== 'asks')) {
    const failure = await runExample(project, example).then(
      () => null,
      ({ message }: Error) => ({ line: example.line, message }),
    )
    outcomes.push({ file: page.file, title: 'the program', failure })
  }
  for (const server of servers) await server.stop()
  return outcomes
}
