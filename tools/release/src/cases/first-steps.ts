/** Follows the README and the tutorial in a project that has `nodosum` and its command. */
import { doesNotMatch } from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { freePortRange } from '../../../test-support/src/free-ports.ts'
import type { Program } from '../child-process.ts'
import { installsOf } from '../examples.ts'
import type { Project } from '../project.ts'

const snippets = /(?<=^```ts snippet\n).*?(?=^```$)/gms

export async function followReadme(workspace: string, project: Project): Promise<void> {
  const page = readFileSync(join(workspace, 'README.md'), 'utf8')
  await installLibraries(page, project)
  project.write('app.mts', find(page, snippets)[0])
  await withDev(page, project, killOwner)
}

/** Kills the copy that answers, and follows the answers to a survivor and on to the restarted copy. */
async function killOwner(dev: Program): Promise<void> {
  await dev.prints('formed a cluster')
  const owner = await nextOwner(dev, [])
  process.kill(owner, 'SIGKILL')
  const survivor = await nextOwner(dev, [owner])
  await nextOwner(dev, [owner, survivor])
  doesNotMatch(dev.output, /NodosumError/)
}

/** Waits for three new answers in a row from a process that is not among `earlier`, and returns its id. */
async function nextOwner(dev: Program, earlier: readonly number[]): Promise<number> {
  const from = dev.output.length
  const signal = AbortSignal.timeout(50_000)
  while (!signal.aborted) {
    const answers = dev.output.slice(from).match(/(?<=checked by process )\d+(?=\n)/g) ?? []
    const [pid, second, third] = answers.slice(-3).map(Number)
    if (pid !== undefined && pid === second && pid === third && !earlier.includes(pid)) return pid
    await setTimeout(100)
  }
  throw new Error(`the answers did not move to a new process:\n${dev.output}`)
}

/** docs/test/tutorial.test.ts covers the browser, the kill and production. */
export async function followTutorial(workspace: string, project: Project): Promise<void> {
  const page = readFileSync(join(workspace, 'docs/start/tutorial.md'), 'utf8')
  await installLibraries(page, project)
  project.write('app.mts', find(page, snippets).join('\n'))
  const [flags] = find(page, /(?<=^npx tsc )--strict .*/m)
  await project.runTool('node_modules/typescript/bin/tsc', ...flags.split(' '))

  const port = await freePortRange(1)
  const url = `http://127.0.0.1:${port}`
  project.setVariables({ PORT: String(port) })
  await withDev(page, project, async (dev) => {
    const signal = AbortSignal.timeout(50_000)
    while (!(await fetch(`${url}/readyz`, { signal }).catch(() => null))?.ok) {
      if (signal.aborted) throw new Error(`the tutorial's app is not ready:\n${dev.output}`)
      await setTimeout(200)
    }
    for (const [, path, form] of page.matchAll(/^curl localhost:3000(\S+) -d '?([^'\n]+)/gm)) {
      const answer = await fetch(url + path, { method: 'POST', body: new URLSearchParams(form) })
      if (!answer.ok) throw new Error(`${path} answered ${answer.status}:\n${dev.output}`)
    }
    await dev.prints('confirmed ticket 1')
    await dev.prints('sent the digest of acme')
  })
}

async function installLibraries(page: string, project: Project): Promise<void> {
  for (const words of installsOf(page)) {
    const others = words.filter((word) => word !== 'nodosum')
    // Yarn knows only the short flag.
    await project.install(...others.map((word) => (word === '--save-dev' ? '-D' : word)))
  }
}

/** Runs the page's first `nodosum dev` command for the duration of `use`. */
async function withDev(
  page: string,
  project: Project,
  use: (dev: Program) => Promise<void>,
): Promise<void> {
  const [command] = find(page, /(?<=^npx nodosum )dev .*/m)
  const dev = project.startTool('node_modules/nodosum/dist/main.js', ...command.split(' '))
  try {
    await use(dev)
  } finally {
    await dev.stop()
  }
}

function find(page: string, pattern: RegExp): RegExpMatchArray {
  const found = page.match(pattern)
  if (found === null) throw new Error(`nothing in the page matches ${pattern}`)
  return found
}
