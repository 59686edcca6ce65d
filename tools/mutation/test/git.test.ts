import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { changedLines } from '../src/git.ts'

it("finds the committed, uncommitted and untracked lines of the packages' sources", () => {
  const root = mkdtempSync(join(tmpdir(), 'nodosum-mutation-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const settings = ['user.name=Ada', 'user.email=ada@example.org', 'commit.gpgSign=false']
  const git = (...args: string[]) =>
    execFileSync('git', [...settings.flatMap((one) => ['-c', one]), ...args], {
      cwd: root,
      stdio: 'pipe',
    })
  /** Writes each letter on a line of its own. */
  const write = (name: string, letters: string) => {
    const file = join(root, 'packages', name)
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, letters.replace(/./g, '$&\n'))
  }
  git('init')
  write('a/src/edited.ts', 'abcdef')
  write('a/src/shortened.ts', 'ghi')
  write('a/src/old.ts', 'jkl')
  git('add', '.')
  git('commit', '-m', 'First')
  expect(changedLines(root, 'HEAD').size).toBe(0)

  write('a/src/edited.ts', 'aBcdef')
  git('mv', 'packages/a/src/old.ts', 'packages/a/src/moved.ts')
  git('commit', '-am', 'Second')
  write('a/src/edited.ts', 'aBcDEf')
  write('a/src/shortened.ts', 'gi')
  write('b/src/core/new.ts', 'm')
  write('b/test/new.test.ts', 'n')
  expect(Object.fromEntries(changedLines(root, 'HEAD~'))).toEqual({
    'packages/a/src/edited.ts': [
      [2, 2],
      [4, 5],
    ],
    'packages/b/src/core/new.ts': [[1, Number.POSITIVE_INFINITY]],
  })
  expect(() => changedLines(root, 'typo')).toThrow('a commit of this repository, not "typo"')
})
