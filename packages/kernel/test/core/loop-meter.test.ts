import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { afterCoarse, type Scheduler, withSharedTimer } from '../../src/index.ts'
import { loopMeterOf } from '../../src/internal.ts'
import { systemScheduler } from '../../src/node.ts'

/** An event loop that the test moves: `work` keeps it busy, and `freeze` looks like idle time, as SIGSTOP does. */
function manualLoop() {
  const time = { nowMs: 0, idleMs: 0, wakeUps: 0 }
  const timers = new Set<{ readonly dueMs: number; readonly run: () => void }>()
  const immediates: (() => void)[] = []
  const scheduler: Scheduler = withSharedTimer({
    nowMs: () => time.nowMs,
    wallMs: () => time.nowMs,
    idleMs: () => time.idleMs,
    after: (delayMs, run) => {
      const timer = { dueMs: time.nowMs + delayMs, run }
      timers.add(timer)
      return { cancel: () => void timers.delete(timer) }
    },
    immediate: (run) => {
      immediates.push(run)
      return { cancel: () => {} }
    },
  })
  const work = (ms: number): void => {
    time.nowMs += ms
  }
  const freeze = (ms: number): void => {
    work(ms)
    time.idleMs += ms
  }
  const fireTimers = (): void => {
    for (const timer of [...timers].filter(({ dueMs }) => dueMs <= time.nowMs)) {
      time.wakeUps += 1
      if (timers.delete(timer)) timer.run()
    }
  }
  const readSockets = (): void => {
    for (const run of immediates.splice(0)) run()
  }
  const run = (turns: number, pass = freeze): void => {
    for (let turn = 0; turn < turns; turn++) {
      pass(10)
      fireTimers()
      readSockets()
    }
  }
  const meter = loopMeterOf(scheduler)
  return { scheduler, meter, time, timers, work, freeze, fireTimers, readSockets, run }
}

it.each(['work', 'freeze'] as const)('reports a block (%s) until the sockets are read', (block) => {
  const loop = manualLoop()
  loop.work(700)
  loop.meter.watch()
  expect(loop.meter.unreadMs()).toBe(0)
  loop.run(300)
  loop[block](2_000)
  expect(loop.meter.unreadMs()).toBe(2_000)
  loop.fireTimers()
  expect(loop.meter.unreadMs()).toBe(2_000)
  loop.readSockets()
  expect(loop.meter.unreadMs()).toBe(0)
})

it('does not take many short turns for a block', () => {
  const { meter, run, work } = manualLoop()
  meter.watch()
  run(194, work)
  expect(meter.unreadMs()).toBeLessThanOrEqual(50)
})

it('adds no wake-up to a loop that has come to rest, and leaves no timer', () => {
  const { scheduler, meter, run, work, time, timers } = manualLoop()
  const housekeeping = afterCoarse(scheduler, 60_000, () => {})
  const handles = [housekeeping, meter.watch(), meter.every(1_000, () => {})]
  run(200, work)
  run(100)
  time.wakeUps = 0
  run(1_000)
  expect(time.wakeUps).toBe(10)
  for (const handle of handles) handle.cancel()
  expect(timers.size).toBe(0)
})

it('says how late a timer is, before and when it fires', () => {
  const { meter, freeze, fireTimers, run } = manualLoop()
  const samples: number[] = []
  const timer = meter.every(100, (lateMs) => samples.push(lateMs))
  freeze(400)
  expect(timer.lateMs).toBe(300)
  fireTimers()
  run(10)
  expect(samples).toEqual([300, 0])
  timer.cancel()
  freeze(400)
  expect(timer.lateMs).toBe(0)
})

it('tells the reader of a real socket about the block in which its data arrived', async () => {
  const meter = loopMeterOf(systemScheduler())
  const watch = meter.watch()
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1')
  const [[socket]] = await Promise.all([once(server, 'connection'), once(client, 'connect')])
  onTestFinished(() => {
    watch.cancel()
    client.destroy()
    server.close()
  })
  const read = new Promise((resolve) =>
    (socket as Socket).on('data', () => resolve(meter.unreadMs())),
  )
  meter.after(1, () => {
    client.write('x')
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 150)
  })
  // This timer takes a sample between the block and the read.
  meter.after(1, () => {})
  expect(await read).toBeGreaterThan(140)
})
