import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { Supervisor } from '../../src/core/supervisor.ts'
import { type LogFields, type Logger, NodosumError, silentLogger } from '../../src/index.ts'

interface Line {
  readonly fields: LogFields
  readonly message: string
}

function recordingLogger(): { logger: Logger; lines: Line[] } {
  const lines: Line[] = []
  const logger = {
    ...silentLogger,
    error: (fields: LogFields, message: string) => void lines.push({ fields, message }),
  }
  return { logger, lines }
}

/** Flushes pending callbacks. */
const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

const unhandled: unknown[] = []
const remember = (reason: unknown): void => void unhandled.push(reason)

beforeEach(() => {
  unhandled.length = 0
  process.on('unhandledRejection', remember)
})

afterEach(async () => {
  await settled()
  process.off('unhandledRejection', remember)
  expect(unhandled).toEqual([])
})

describe('a guarded callback', () => {
  it('passes its arguments on', () => {
    const supervisor = new Supervisor({ logger: silentLogger, name: 'test' })
    const seen: unknown[] = []
    const guarded = supervisor.guard('note', (a: number, b: string) => void seen.push(a, b))
    guarded(1, 'x')
    expect(seen).toEqual([1, 'x'])
    expect(supervisor.failures).toBe(0)
  })

  it('does not throw; the failure is logged and counted', () => {
    const { logger, lines } = recordingLogger()
    const supervisor = new Supervisor({ logger, name: 'gossip' })
    const error = new NodosumError('ERR_NODOSUM_DECODE_FAILED', 'bad bytes')
    supervisor.guard('packet', () => {
      throw error
    })()
    expect(supervisor.failures).toBe(1)
    expect(lines).toEqual([
      {
        message: 'gossip: packet failed',
        fields: {
          event: 'task.failed',
          component: 'gossip',
          task: 'packet',
          error_code: 'ERR_NODOSUM_DECODE_FAILED',
          err: error,
        },
      },
    ])
  })

  it('survives a throwing logger, and still counts the failure', () => {
    const supervisor = new Supervisor({
      logger: {
        ...silentLogger,
        error: () => {
          throw new Error('disk full')
        },
      },
      name: 'test',
    })
    supervisor.guard('work', () => {
      throw new Error('first')
    })()
    expect(supervisor.failures).toBe(1)
  })

  it('keeps working after close', async () => {
    const supervisor = new Supervisor({ logger: silentLogger, name: 'test' })
    await supervisor.close()
    let calls = 0
    supervisor.guard('late', () => {
      calls += 1
    })()
    expect(calls).toBe(1)
  })
})

describe('a background task', () => {
  it('that rejects is logged and counted and disturbs no other', async () => {
    const { logger, lines } = recordingLogger()
    const supervisor = new Supervisor({ logger, name: 'test' })
    let finish = (): void => {}
    supervisor.run('good', () => new Promise<void>((resolve) => (finish = resolve)))
    supervisor.run('bad', () => Promise.reject(new Error('broken')))
    await settled()
    expect(supervisor.failures).toBe(1)
    expect(lines.map((line) => line.fields.task)).toEqual(['bad'])
    expect(supervisor.running).toBe(1)
    finish()
    await settled()
    expect(supervisor.running).toBe(0)
  })

  it('that throws before its first await does not throw to the caller', async () => {
    const supervisor = new Supervisor({ logger: silentLogger, name: 'test' })
    supervisor.run('bad', () => {
      throw new Error('at once')
    })
    await settled()
    expect(supervisor.failures).toBe(1)
    expect(supervisor.running).toBe(0)
  })

  it('is rejected at the task limit, and accepted again after one ends', async () => {
    const supervisor = new Supervisor({ logger: silentLogger, name: 'dials' })
    const finish: (() => void)[] = []
    const work = (): Promise<void> => new Promise((resolve) => void finish.push(resolve))
    for (let count = 0; count < 1_024; count++) supervisor.run('dial', work)
    expect(() => supervisor.run('extra', work)).toThrow(
      expect.objectContaining({
        code: 'ERR_NODOSUM_LIMIT_PENDING',
        message: expect.stringContaining("'extra' was not started"),
      }),
    )
    expect(finish).toHaveLength(1_024)
    finish[0]?.()
    await settled()
    expect(() => supervisor.run('extra', work)).not.toThrow()
    for (const end of finish) end()
    await supervisor.close()
  })

  it('is rejected after close', async () => {
    const supervisor = new Supervisor({ logger: silentLogger, name: 'test' })
    await supervisor.close()
    expect(() => supervisor.run('late', () => Promise.resolve())).toThrow(
      expect.objectContaining({ code: 'ERR_NODOSUM_SHUT_DOWN' }),
    )
  })
})

describe('closing a supervisor', () => {
  it('aborts every task and waits until the last has ended', async () => {
    const supervisor = new Supervisor({ logger: silentLogger, name: 'test' })
    const finish: (() => void)[] = []
    const aborted: string[] = []
    for (const task of ['one', 'two']) {
      supervisor.run(task, (signal) => {
        signal.addEventListener('abort', () => aborted.push(task))
        return new Promise((resolve) => void finish.push(resolve))
      })
    }
    let closed = false
    const closing = supervisor.close().then(() => {
      closed = true
    })
    expect(aborted).toEqual(['one', 'two'])
    finish[0]?.()
    await settled()
    expect(closed).toBe(false)
    finish[1]?.()
    await closing
    expect(supervisor.running).toBe(0)
  })

  it('does not count the abort as a failure, but counts other errors', async () => {
    const { logger, lines } = recordingLogger()
    const supervisor = new Supervisor({ logger, name: 'test' })
    const rejectOnAbort =
      (reason: (signal: AbortSignal) => unknown) =>
      (signal: AbortSignal): Promise<void> =>
        new Promise((_resolve, reject) => {
          signal.addEventListener('abort', () => reject(reason(signal)))
        })
    supervisor.run(
      'reason',
      rejectOnAbort((signal) => signal.reason),
    )
    supervisor.run(
      'cancelled',
      rejectOnAbort(() => new NodosumError('ERR_NODOSUM_CANCELLED', 'cancelled')),
    )
    supervisor.run(
      'node',
      rejectOnAbort(() => Object.assign(new Error('aborted'), { name: 'AbortError' })),
    )
    supervisor.run(
      'broken',
      rejectOnAbort(() => new Error('could not save')),
    )
    await supervisor.close()
    expect(lines.map((line) => line.fields.task)).toEqual(['broken'])
    expect(supervisor.failures).toBe(1)
  })

  it('counts abort errors as failures when not closing', async () => {
    const supervisor = new Supervisor({ logger: silentLogger, name: 'test' })
    supervisor.run('early', () =>
      Promise.reject(new NodosumError('ERR_NODOSUM_CANCELLED', 'cancelled')),
    )
    await settled()
    expect(supervisor.failures).toBe(1)
  })

  it('is idempotent', async () => {
    const supervisor = new Supervisor({ logger: silentLogger, name: 'test' })
    const first = supervisor.close()
    expect(supervisor.close()).toBe(first)
    await first
  })

  it('passes tasks a signal that Node.js APIs accept', async () => {
    const supervisor = new Supervisor({ logger: silentLogger, name: 'test' })
    let combined: AbortSignal | undefined
    supervisor.run('combine', async (signal) => {
      combined = AbortSignal.any([signal])
    })
    await supervisor.close()
    expect(combined?.aborted).toBe(true)
    expect(combined?.reason).toMatchObject({ code: 'ERR_NODOSUM_SHUT_DOWN' })
  })
})

describe('the silent logger', () => {
  it('discards every line', () => {
    const child = silentLogger.child({ node_id: 'a' })
    for (const level of ['debug', 'info', 'warn', 'error'] as const) {
      expect(child[level]({ event: 'x' }, 'y')).toBeUndefined()
    }
  })
})
