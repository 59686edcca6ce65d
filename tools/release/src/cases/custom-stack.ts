/** Runs the manual's custom stack as three processes, through a drain and a kill. */
import { match } from 'node:assert/strict'
import { freePorts } from '../../../test-support/src/free-ports.ts'
import type { Program } from '../child-process.ts'
import type { Page } from '../examples.ts'
import type { Project } from '../project.ts'

export const customStackPage = 'docs/recipes/own-stack.md'

/** The program exits at the first call that fails, so a process that still runs has had none. */
export async function runCustomStack(page: Page | undefined, project: Project): Promise<void> {
  const [example] = page?.examples ?? []
  if (example === undefined) throw new Error(`${customStackPage} has no program`)
  project.write('stack.mts', example.code)
  const [one, two, three] = (await freePorts(3)).map(String) as [string, string, string]
  const programs: Program[] = []
  const start = (...ports: readonly string[]): Program =>
    programs[programs.push(project.start('stack.mts', ...ports)) - 1] as Program
  try {
    const survivor = start(one)
    await survivor.prints(`sold by shop-${one}`)
    const [drained, killed] = [start(two, one), start(three, one)] as const
    for (const port of [two, three]) {
      await survivor.prints(`reserved by shop-${port}`)
      await survivor.prints(`sold by shop-${port}`)
    }

    match(await drained.stop(), /^exit 0$/, drained.output)
    match(drained.output, /drained: true/)
    await survivor.prints(`shop-${two} left`)

    killed.kill('SIGKILL')
    match(await killed.ended, /^SIGKILL$/, killed.output)
    await survivor.prints(`shop-${three} failed`)
    await survivor.prints('gap in the topic')
    match(await survivor.stop(), /^exit 0$/, survivor.output)
    match(survivor.output, /drained: true/)
  } finally {
    for (const program of programs) program.kill('SIGKILL')
  }
}
