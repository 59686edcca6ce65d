import { closeSync, openSync } from 'node:fs'
import { devNull } from 'node:os'
import { getHeapSpaceStatistics, getHeapStatistics } from 'node:v8'
import type { HealthCheck } from '@nodosum/kernel'
import { filesExhausted, healthCheck } from '@nodosum/kernel/internal'

/** A fragmented heap can run out at 90 %. */
const nearlyFullShare = 0.85
const mebibyte = 1_048_576

/** Three semi-spaces of 128 MiB, twice V8's largest default. */
const youngBytesMax = 384 * mebibyte

/** By default, V8 reserves up to a tenth of the heap for the young generation. */
const defaultOldShare = 0.9

/**
 * A process dies when its old generation is full. V8 reports only the limit of the whole heap, which on
 * Node 26 is 352 MiB with `--max-old-space-size=256`.
 */
function oldGenerationLimit(): number {
  const flags = [process.env.NODE_OPTIONS, ...process.execArgv].join(' ')
  const mebibytes = Number([...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1])
  const heapLimit = getHeapStatistics().heap_size_limit
  // V8 never saw a NODE_OPTIONS that the program set itself, for example from a .env file.
  const youngBytes = heapLimit - mebibytes * mebibyte
  const isApplied = mebibytes > 0 && youngBytes > 0 && youngBytes <= youngBytesMax
  return isApplied ? heapLimit - youngBytes : heapLimit * defaultOldShare
}

/** Returns a degraded check if the process is about to run out of heap, else none. */
export function heapCheck(): HealthCheck[] {
  const bytes = getHeapSpaceStatistics()
    .filter(({ space_name }) => !space_name.startsWith('new_'))
    .reduce((sum, { space_used_size }) => sum + space_used_size, 0)
  const bytesMax = oldGenerationLimit()
  if (bytes <= bytesMax * nearlyFullShare) return []
  return [
    healthCheck('heap', '', [
      {
        title: 'A node is about to run out of memory',
        detail: `${Math.round(bytes / 1e6)} of ${Math.round(bytesMax / 1e6)} MB of heap used`,
        remedy: 'Drain and restart the node. A heap profile shows what is retaining memory.',
      },
    ]),
  ]
}

/** Detects file descriptor exhaustion by opening a file. Returns a degraded check if so, else none. */
export function filesCheck(): HealthCheck[] {
  try {
    closeSync(openSync(devNull, 'r'))
    return []
  } catch (error) {
    const detail = filesExhausted(error)?.message
    if (detail === undefined) return []
    return [
      healthCheck('files', '', [
        {
          title: 'A node has run out of file descriptors',
          detail,
          remedy: 'Raise the limit (ulimit -n), or fix the leak of sockets or files.',
          severity: 'critical',
        },
      ]),
    ]
  }
}
