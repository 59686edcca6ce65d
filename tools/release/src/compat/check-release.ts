/** Runs one release's tests, example apps and manual programs, unchanged, on a build. */
import { availableParallelism } from 'node:os'
import { checkOut } from '../../../check/src/released-api/check-out.ts'
import { SourceTree } from '../../../check/src/source-tree.ts'
import { pagesOf } from '../examples.ts'
import { installBuild } from './install-build.ts'
import { selectPublicTests } from './public-tests.ts'
import { runPages } from './released-pages.ts'
import { runTests } from './released-tests.ts'
import { replaceSources } from './replace-sources.ts'
import { sourceBoundTests } from './source-bound-tests.ts'
import { fileOf, judge, nameOf, type Outcome, readDifferences, type Verdict } from './verdict.ts'

export interface ReleaseCheck {
  readonly commit: string
  /** An empty folder for the release's files. */
  readonly checkout: string
  readonly build: SourceTree
  readonly isSelected: (file: string) => boolean
  /** Whether files with unexpected results get a second run. */
  readonly mayRepeat: boolean
  readonly print: (line: string) => void
}

/** More deviating files than this are not caused by a busy machine. */
const repeatedFilesMax = 10

export async function checkRelease(check: ReleaseCheck): Promise<Verdict> {
  const { commit, checkout, build, isSelected, mayRepeat, print } = check
  const list = readDifferences(commit)
  checkOut(commit, checkout)
  const release = new SourceTree(checkout)
  installBuild(build, checkout)
  const { publicFiles, privateFiles } = selectPublicTests(release, replaceSources(release))
  const tests = publicFiles.filter((file) => isSelected(file) && !sourceBoundTests.has(file))
  const pages = pagesOf(release).filter(({ file }) => isSelected(file))
  const left = [...privateFiles, ...sourceBoundTests].filter(([file]) => isSelected(file))
  print(
    `${commit}: ${tests.length} test files and ${pages.length} pages; ${left.length} test files are left out, because they use private code`,
  )
  if (tests.length === 0) for (const [file, use] of left) print(`  ${file}: ${use}`)

  const run = async (isWanted: (file: string) => boolean, workers: number): Promise<Outcome[]> => {
    const wantedPages = pages.filter(({ file }) => isWanted(file))
    const runs = [
      runTests(checkout, tests.filter(isWanted), workers),
      runPages(checkout, wantedPages),
    ]
    return (await Promise.all(runs)).flat()
  }
  const outcomes = await run(() => true, availableParallelism() + 1)
  const verdict = judge(outcomes, list)
  if (!mayRepeat) return verdict
  // A released test that depends on timing cannot be repaired, so it gets a second run on a quiet machine.
  const known = new Set([...tests, ...pages.map(({ file }) => file)])
  const deviations = [...verdict.unexpected.map(nameOf), ...verdict.outdated]
  const repeated = new Set(deviations.map(fileOf).filter((file) => known.has(file)))
  if (repeated.size === 0 || repeated.size > repeatedFilesMax) return verdict
  print(`${commit}: running the files of these again, one at a time:\n  ${deviations.join('\n  ')}`)
  const again = await run((file) => repeated.has(file), 1)
  return judge([...outcomes.filter(({ file }) => !repeated.has(file)), ...again], list)
}
