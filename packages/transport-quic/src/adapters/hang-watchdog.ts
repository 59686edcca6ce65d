/** A worker thread that kills the process when the main thread hangs, for example inside the QUIC engine. */
import { Worker } from 'node:worker_threads'
import { afterCoarse, NodosumError, type Scheduler, type TimerHandle } from '@nodosum/kernel'
import { type HangWatchdogData, watchMainThread } from './hang-watchdog-worker.ts'

/** A running watchdog. */
export interface HangWatchdog {
  /** Stops the watchdog thread. */
  stop(): Promise<void>
}

const pollsPerTimeout = 10
const pollIntervalMsMax = 1_000

/**
 * Starts the watchdog thread. The main thread sends heartbeats from its scheduler. After `hangTimeoutMs`
 * without one, the watchdog writes the reason to standard error and kills the process: a graceful shutdown
 * cannot run while the main thread is blocked.
 *
 * @throws ERR_NODOSUM_CONFIG_INVALID when the process cannot start a worker thread
 */
export async function startHangWatchdog(
  scheduler: Scheduler,
  hangTimeoutMs: number,
): Promise<HangWatchdog> {
  const pollIntervalMs = Math.min(pollIntervalMsMax, hangTimeoutMs / pollsPerTimeout)
  const beats = new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)
  const worker = await startWorker({ beats, hangTimeoutMs, pollIntervalMs })
  const count = new Int32Array(beats)
  let timer: TimerHandle
  const beat = (): void => {
    Atomics.add(count, 0, 1)
    timer = afterCoarse(scheduler, pollIntervalMs, beat)
  }
  beat()
  return {
    stop: async () => {
      timer.cancel()
      await worker.terminate()
    },
  }
}

function startWorker(workerData: HangWatchdogData): Promise<Worker> {
  return new Promise((resolve, reject) => {
    const failed = (cause: unknown): void => {
      const message =
        'hangWatchdog: cannot start a worker thread in this process; disable the option'
      reject(new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message, { cause }))
    }
    try {
      const worker = new Worker(`(${watchMainThread})()`, { eval: true, workerData })
      worker.once('error', failed)
      worker.once('message', () => resolve(worker))
      // The watchdog must not keep the process alive.
      worker.unref()
    } catch (error) {
      failed(error)
    }
  })
}
