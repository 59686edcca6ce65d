import { constants } from 'node:os'
import { join } from 'node:path'
import { changedLines } from './git.ts'
import { instrumentedCopy } from './instrumented-copy.ts'
import { relatedTests } from './related-tests.ts'
import { Sandbox } from './sandbox.ts'
import { placeMutants } from './stryker.ts'
import { Trials } from './trials.ts'
import { root } from './workspace.ts'

/** Mutates the lines that have changed since a commit, and prints what their tests have missed. */
export async function mutateChanges(since: string, minutes: number): Promise<void> {
  const changes = [...changedLines(root, since)]
  if (changes.length === 0)
    return console.log(`No line of packages/*/src has been added or changed since ${since}.`)
  const signal = stopSignal(minutes)
  const { files, mutants } = await placeMutants(
    changes.map(([file, lines]) => ({ name: join(root, file), lines })),
  )
  if (mutants.length === 0)
    return console.log(`The lines that have changed since ${since} have nothing to mutate.`)
  console.log(`Testing ${mutants.length} mutants for at most ${minutes} min`)
  const trials = new Trials(
    mutants,
    new Map(changes.map(([file]) => [file, relatedTests(root, file)])),
  )
  await using sandbox = new Sandbox()
  try {
    const load = await instrumentedCopy(sandbox, files, signal)
    await trials.run(async (file) => {
      console.log(`  ${file}`)
      const test = await load(file)
      if (test === null) process.exitCode = 1
      return test
    })
  } catch (error) {
    if (!signal.aborted) throw error
    console.log(signal.reason)
  }
  console.log(trials.report().join('\n'))
}

function stopSignal(minutes: number): AbortSignal {
  const stop = new AbortController()
  const late = `Stopped at the time limit of ${minutes} min. Raise it with --minutes.`
  setTimeout(() => stop.abort(late), minutes * 60_000).unref()
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(name, () => {
      process.exitCode = 128 + constants.signals[name]
      stop.abort(`Stopped by ${name}.`)
    })
  }
  return stop.signal
}
