import { describe, expect, it } from 'vitest'
import { requirePrograms } from '../../../tools/test-support/src/system-programs.ts'
import { runStored } from '../../src/stored/run-stored.ts'
import { runTransactions } from '../../src/stored/run-transactions.ts'
import { auditStored } from '../../src/stored/stored-audit.ts'

describe('at-least-once messages', () => {
  it('are all handled while their senders and receivers are killed', async () => {
    const { problems, accepted, handled } = await runStored({
      kills: 8,
      acceptedMin: 201,
      secondsMax: 60,
    })
    expect(problems).toEqual([])
    expect(accepted).toBeGreaterThan(200)
    expect(handled).toBeGreaterThanOrEqual(accepted)
  }, 300_000)
})

describe('orders in PostgreSQL transactions', () => {
  it('are each paid once while nodes are killed', async () => {
    requirePrograms('pg_ctlcluster')
    const { problems, orders, payments, kills } = await runTransactions({
      pauseMs: 1_500,
      orders: 200,
      secondsMax: 90,
    })
    expect(problems).toEqual([])
    expect(orders).toBeGreaterThanOrEqual(200)
    expect(payments).toBe(orders)
    expect(kills).toBeGreaterThan(0)
  }, 300_000)
})

describe('the stored-message audit', () => {
  it('detects lost messages and duplicates that are not marked as redelivered', () => {
    const sender = 'accepted a\naccepted b\naccepted c\n'
    const receiver = 'started a first\nfinished a\nstarted b first\nstarted b first\nfinished b\n'
    expect(auditStored([sender, receiver]).problems).toEqual([
      '1 were accepted and never handled: c',
      '1 were duplicated without being marked as redelivered: b',
    ])
  })

  it('accepts duplicates that are marked as redelivered', () => {
    const receiver = 'started a first\nstarted a redelivered\nfinished a\n'
    expect(auditStored(['accepted a\n', receiver])).toMatchObject({ repeated: 1, problems: [] })
  })

  it('fails an empty run', () => {
    expect(auditStored(['', '']).problems).toHaveLength(1)
  })
})
