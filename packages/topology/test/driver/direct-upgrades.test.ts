import { parseNodeId, seededRandom, silentLogger } from '@nodosum/kernel'
import { simulatedScheduler } from '@nodosum/testkit'
import { expect, it, vi } from 'vitest'
import { DirectUpgrades } from '../../src/driver/direct-upgrades.ts'
import { topologyOptions } from '../../src/options.ts'

it('does not dial a member that turns out to be behind a gateway, until it becomes one', () => {
  const scheduler = simulatedScheduler()
  const options = topologyOptions.defaults()
  const peer = parseNodeId('peer')
  const direct = vi.fn(() => Promise.reject(new Error('planned failure')))
  let mayConnect = true
  const upgrades = new DirectUpgrades({
    direct,
    mayConnect: () => mayConnect,
    isRelayed: () => true,
    isFar: () => false,
    isOverloaded: () => false,
    activity: () => 0,
    move: async () => true,
    options,
    scheduler,
    random: seededRandom(1),
    logger: silentLogger,
  })
  upgrades.start(peer)
  mayConnect = false
  scheduler.runFor(options.directRetryMaxMs)
  expect(direct).not.toHaveBeenCalled()

  mayConnect = true
  upgrades.start(peer)
  scheduler.runFor(options.directRetryMs)
  expect(direct).toHaveBeenCalledOnce()
  upgrades.close()
})
