/**
 * Compatibility tests for the public API of @nodosum/kernel. Documented behaviour must keep working: only add
 * lines here, never change or remove one.
 */
import {
  type ApplicationId,
  BoundedMap,
  BoundedQueue,
  ByteReader,
  ByteWriter,
  type Clock,
  type ClusterName,
  type ErrorClass,
  type ErrorCode,
  errorCatalog,
  isApplicationId,
  isClusterName,
  isNodeId,
  isNodosumError,
  isStreamName,
  type Logger,
  type NodeId,
  NodosumError,
  newBootId,
  parseApplicationId,
  parseClusterName,
  parseNodeId,
  parseStreamName,
  type Random,
  type Scheduler,
  type StreamName,
  Supervisor,
  seededRandom,
  silentLogger,
  type TimerHandle,
} from '@nodosum/kernel'
import { jsonLogger, systemRandom, systemScheduler, writeFileAtomic } from '@nodosum/kernel/node'
import {
  bytes,
  choice,
  decimal,
  defineOptions,
  duration,
  flag,
  integer,
  type OptionTable,
  text,
} from '@nodosum/kernel/options'
import { expect, it } from 'vitest'
import { z } from 'zod'

it('names are validated', () => {
  const node: NodeId = parseNodeId('shop-1')
  const cluster: ClusterName = parseClusterName('shop', 'where it stands')
  const application: ApplicationId = parseApplicationId('orders')
  const stream: StreamName = parseStreamName('audit')
  expect([node, cluster, application, stream]).toEqual(['shop-1', 'shop', 'orders', 'audit'])
  const checks = [isNodeId, isClusterName, isApplicationId, isStreamName]
  expect(checks.map((check) => check('A-Za-z0-9._-') && !check('a b'))).toEqual(Array(4).fill(true))
  expect(newBootId(systemRandom())).toMatch(/^[0-9a-f]{32}$/)
})

it('errors have a code, a class, details and a cause', () => {
  const cause = new Error('why')
  const error: Error = new NodosumError('ERR_NODOSUM_OVERLOAD', 'too much', {
    cause,
    details: { retryAfterMs: 5 },
  })
  if (!isNodosumError(error, 'ERR_NODOSUM_OVERLOAD')) throw new Error('is not recognised')
  const code: ErrorCode = error.code
  const kind: ErrorClass = error.class
  const retryable: boolean = error.retryable
  expect([code, kind, retryable]).toEqual(['ERR_NODOSUM_OVERLOAD', 'overload', true])
  expect([error.details.retryAfterMs, error.cause]).toEqual([5, cause])
  expect(isNodosumError(error, 'ERR_NODOSUM_NO_TARGET')).toBe(false)
  expect(errorCatalog[code].meaning).toEqual(expect.any(String))
  expect(errorCatalog[code].remedy).toEqual(expect.any(String))
})

it('collections are bounded and reject entries when full', () => {
  const queue = new BoundedQueue<string>(1)
  expect([queue.offer('a'), queue.offer('b'), queue.isFull, queue.size]).toEqual([
    true,
    false,
    true,
    1,
  ])
  expect([queue.peek(), queue.poll(), queue.poll()]).toEqual(['a', 'a', undefined])
  const map = new BoundedMap<string, number>(1)
  expect([map.set('a', 1), map.set('b', 2), map.get('a'), map.has('b')]).toEqual([
    true,
    false,
    1,
    false,
  ])
  expect([map.delete('a'), map.size]).toEqual([true, 0])
})

it('byte codecs never throw on bad input', () => {
  const writer = new ByteWriter({ bytesMax: 100 })
  writer.u8(1)
  writer.u16(2)
  writer.u32(3)
  writer.varint(300)
  writer.text('tea')
  writer.bytes(new Uint8Array([9]))
  const reader = new ByteReader(writer.finish())
  expect([reader.u8(), reader.u16(), reader.u32(), reader.varint()]).toEqual([1, 2, 3, 300])
  expect([reader.text(10), reader.bytes(1)[0], reader.failed]).toEqual(['tea', 9, false])
  expect([reader.u32(), reader.failed]).toEqual([0, true])
})

it('one options table provides defaults, validation, JSON Schema and a reference', () => {
  interface Greeter {
    readonly everyMs: number
    readonly sizeBytes: number
    readonly times: number
    readonly share: number
    readonly isLoud: boolean
    readonly words: string
    readonly mood: 'calm' | 'angry'
  }
  const options: OptionTable<Greeter> = defineOptions({
    name: 'greeter',
    schema: z.strictObject({
      everyMs: duration({ default: 1_000, min: 100, max: 60_000, description: 'How often.' }),
      sizeBytes: bytes({ default: 10, max: 20, description: 'How large.', source: 'measured' }),
      times: integer({ default: 1, min: 1, max: 9, unit: 'times', description: 'How many.' }),
      share: decimal({ default: 0.5, min: 0, max: 1, description: 'How much.' }),
      isLoud: flag({ default: false, description: 'How loud.', reload: 'hot' }),
      words: text({ default: 'hi', lengthMax: 9, description: 'What.', secret: true }),
      mood: choice({ values: ['calm', 'angry'], default: 'calm', description: 'In which mood.' }),
    }),
  })
  expect(options.defaults().everyMs).toBe(1_000)
  expect(options.parse({ everyMs: 250 }).everyMs).toBe(250)
  expect(options.reference().map(({ path }) => path)).toContain('everyMs')
  expect(options.jsonSchema()).toHaveProperty('properties.everyMs')
  expect(() => options.parse({ everyMS: 250 })).toThrow(NodosumError)
})

it('a supervisor turns a throw into a log line and a counter', async () => {
  const supervisor = new Supervisor({ logger: silentLogger, name: 'mine', tasksMax: 1 })
  supervisor.guard('callback', () => {
    throw new Error('of a callback')
  })()
  supervisor.run('task', async (signal) => signal.throwIfAborted())
  await supervisor.close()
  expect([supervisor.failures, supervisor.running]).toEqual([1, 0])
})

it('random numbers are deterministic for a seed', () => {
  const draw = (random: Random): unknown[] => [
    random.u32(),
    random.float(),
    random.integer(1, 6),
    random.bytes(2),
    random.pick(['a', 'b', 'c']),
    random.shuffle([1, 2, 3]),
    random.stream('another').u32(),
  ]
  expect(draw(seededRandom('a seed'))).toEqual(draw(seededRandom('a seed')))
})

it('the scheduler, random source and logger can be custom implementations', async () => {
  const lines: string[] = []
  const write = (_: Record<string, unknown>, message: string): void => void lines.push(message)
  const logger: Logger = {
    debug: write,
    info: write,
    warn: write,
    error: write,
    child: () => logger,
  }
  const clock: Clock = { nowMs: () => 1, wallMs: () => 2 }
  const timer: TimerHandle = { cancel: () => undefined }
  const now = (run: () => void): TimerHandle => {
    run()
    return timer
  }
  const scheduler: Scheduler = { ...clock, after: (_, run) => now(run), immediate: now }
  scheduler.after(5, () => logger.info({}, 'after'))
  scheduler.immediate(() => logger.child({}).warn({}, 'immediate'))
  expect(lines).toEqual(['after', 'immediate'])
  const system = systemScheduler({ unref: false })
  await new Promise<void>((resolve) => void system.after(1, resolve))
  expect(system.wallMs()).toBeGreaterThan(0)
})

it('the Node.js adapters write JSON lines and whole files', async () => {
  const lines: string[] = []
  jsonLogger({ level: 'warn', write: (line) => lines.push(line) }).warn({ event: 'x' }, 'said')
  expect(JSON.parse(lines.join(''))).toMatchObject({ level: 'warn', msg: 'said', event: 'x' })
  await expect(writeFileAtomic('/nowhere/at/all', 'text', { mode: 0o600 })).rejects.toThrow(
    'ENOENT',
  )
})
