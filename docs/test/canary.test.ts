import { once } from 'node:events'
import { chmodSync, copyFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { beforeEach, describe, expect, it } from 'vitest'
import {
  folder,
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

const command = /^node canary\.mjs .*$/m.exec(page)?.[0] ?? ''
const brokenVersion = newVersion.replace(
  'const price = ',
  "const price = (): string => { throw new Error('no prices') }\nexport const former = ",
)

beforeEach(() => {
  copyFileSync(join(import.meta.dirname, '../deploy/canary.mjs'), join(folder, 'canary.mjs'))
  writeFileSync(join(folder, 'operate.token'), token)
  // A fake kubectl. The test replaces the process itself.
  writeFileSync(join(folder, 'kubectl'), '#!/bin/sh\necho "$@" > undone\n')
  chmodSync(join(folder, 'kubectl'), 0o755)
})

/** Runs the documented command against a shop's admin port. */
function watchCanary({ admin }: Shop, options = '') {
  const here = command.replace('http://127.0.0.1:6970', admin).replace(' -- ', ` ${options} -- `)
  return run(here, { PATH: `${folder}${delimiter}${process.env.PATH}` })
}

const undone = (): string | null => {
  const file = join(folder, 'undone')
  return existsSync(file) ? readFileSync(file, 'utf8').trim() : null
}

describe('a canary', () => {
  it('that fails is drained and rolled back without a failed customer request', async () => {
    const [first, , canary] = await Promise.all([
      startShop(oldVersion, 'shop-1'),
      startShop(oldVersion, 'shop-2'),
      startShop(brokenVersion, 'shop-3'),
    ])
    const { answers, stop } = startCustomers(() => first)

    const { ended, said } = watchCanary(first)
    expect(await ended, said()).toBe(1)
    expect(said()).toContain('its error rate is too high')
    expect(undone()).toBe('rollout undo deployment/shop-canary')
    const readiness = await fetch(`${canary.admin}/readyz`)
    expect(await readiness.json()).toMatchObject({ status: 'draining' })

    canary.child.kill('SIGTERM')
    await once(canary.child, 'exit')
    await startShop(oldVersion, 'shop-3')
    await stop()
    expect(new Set(answers)).toEqual(new Set([says('1')]))
  })

  it('that is killed is also rolled back', async () => {
    const [first, canary] = await Promise.all([
      startShop(oldVersion, 'shop-1'),
      startShop(newVersion, 'shop-3'),
    ])
    const { answers, stop } = startCustomers(() => first)
    // Otherwise its failed calls could cause the rollback before its death is detected.
    const { ended, said } = watchCanary(first, '--calls 1000000')
    await expect.poll(said).toContain('shop-3: ')
    await expect.poll(() => answers).toContain(says('2'))
    canary.child.kill('SIGKILL')
    expect(await ended, said()).toBe(1)
    await stop()
    expect(said()).toContain('shop-3 failed or restarted')
    expect(undone()).toBe('rollout undo deployment/shop-canary')
    expect(new Set(answers)).toEqual(new Set([says('1'), says('2')]))
  })

  it('that is healthy stays, and receives its share of traffic', async () => {
    const [first, canary] = await Promise.all([
      startShop(oldVersion, 'shop-1'),
      startShop(newVersion, 'shop-3'),
    ])
    const { answers, stop } = startCustomers(() => first)

    const { ended, said } = watchCanary(first, '--minutes 0.05 --calls 10')
    expect(await ended, said()).toBe(0)
    await stop()
    expect(undone()).toBeNull()
    expect(canary.child.exitCode).toBeNull()
    expect(new Set(answers)).toEqual(new Set([says('1'), says('2')]))
    const share = answers.filter((answer) => answer === says('2')).length / answers.length
    expect(share).toBeGreaterThan(0.01)
    expect(share).toBeLessThan(0.15)
  })
})

describe('the script exits with 2 and prints the reason', () => {
  it.each([
    ['node canary.mjs -- true', '--tag requires the tag of the new version'],
    ['node canary.mjs --tag version=2', 'missing rollback command after --'],
    [
      'node canary.mjs --tag version=2 --errors some -- true',
      '--errors must be a non-negative number',
    ],
    ['node canary.mjs --tag version=2 --token-file none -- true', 'none'],
  ])('%s', async (wrong, reason) => {
    const { ended, said } = run(wrong)
    expect(await ended).toBe(2)
    expect(said()).toContain(reason)
  })

  it('when the canary gets no calls, or the admin token is wrong', async () => {
    const shop = await startShop(oldVersion, 'shop-1')
    const idle = watchCanary(shop, '--minutes 0')
    expect(await idle.ended).toBe(2)
    expect(idle.said()).toContain('0 calls are too few')
    writeFileSync(join(folder, 'operate.token'), 'another')
    const stranger = watchCanary(shop)
    expect(await stranger.ended).toBe(2)
    expect(stranger.said()).toContain('returned 401')
  })
})
