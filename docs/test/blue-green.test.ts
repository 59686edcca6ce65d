import { once } from 'node:events'
import { expect, it } from 'vitest'
import { commandLine } from '../../apps/cli/test/executable.ts'
import {
  newVersion,
  oldVersion,
  page,
  run,
  type Shop,
  says,
  startCustomers,
  startShop,
  token,
} from './shop-processes.ts'

/** The documented command that checks whether the new cluster is complete. */
const [, check] = /`npx nodosum (check members [^`]*)`/.exec(page) ?? []

async function membersSeenBy({ admin }: Shop): Promise<string[]> {
  const headers = { Authorization: `Bearer ${token}` }
  const answer = await fetch(`${admin}/api/v1/members`, { headers })
  return Object.keys((await answer.json()) as object).sort()
}

it('two clusters run side by side, and traffic switches from one to the other without a failure', async () => {
  const blue = await startShop(oldVersion, 'shop-1', 'shop-blue')
  let live = blue
  const { answers, stop } = startCustomers(() => live)

  const greens = ['shop-1', 'shop-2', 'shop-3'].map((id) => startShop(newVersion, id, 'shop-green'))
  const [green] = (await Promise.all(greens)) as [Shop, Shop, Shop]
  const isComplete = (): Promise<number | null> => {
    const command = `${commandLine.join(' ')} ${check}`
    return run(command, { NODOSUM_URL: green.admin, NODOSUM_TOKEN: token }).ended
  }
  await expect.poll(isComplete).toBe(0)
  expect(await membersSeenBy(green)).toEqual(['shop-1', 'shop-2', 'shop-3'])
  expect(await membersSeenBy(blue)).toEqual(['shop-1'])
  expect(new Set(answers)).toEqual(new Set([says('1')]))

  live = green
  blue.child.kill('SIGTERM')
  await once(blue.child, 'exit')
  const before = answers.length
  await expect.poll(() => answers.length).toBeGreaterThan(before + 10)
  await stop()
  expect(new Set(answers)).toEqual(new Set([says('1'), says('2')]))
  expect(new Set(answers.slice(before))).toEqual(new Set([says('2')]))
})
