import assert from 'node:assert/strict'
import { parseNodeId } from '@nodosum/kernel'
import { parseHandoff } from '../../../../packages/jobs/src/engine/handoff.ts'
import { routeOf } from '../../../../packages/jobs/src/node/job-route.ts'
import { parseStoredCall } from '../../../../packages/jobs/src/node/stored-json.ts'
import type { StoredCall } from '../../../../packages/jobs/src/records/stored-call.ts'
import { eligibleNodes, parseRoute } from '../../../../packages/jobs/src/workers/worker-route.ts'
import type { Directory } from '../../../../packages/messaging/src/ports.ts'
import { mutateValue } from '../mutations.ts'
import type { FuzzTarget, FuzzTargets } from '../target.ts'
import { cborTarget } from './messages.ts'

const textOf = (input: Uint8Array): string => Buffer.from(input).toString()

function jsonTarget(examples: string[], accepts: (text: string) => boolean): FuzzTarget {
  return {
    seeds: examples.map((example) => Buffer.from(example)),
    mutate: (input, random) =>
      Buffer.from(JSON.stringify(mutateValue(JSON.parse(textOf(input)), random) ?? null)),
    accepts: (input) => accepts(textOf(input)),
  }
}

const plain: StoredCall = {
  to: 'shop-1',
  lane: 'mail',
  class: 'bulk',
  method: null,
  cbor: true,
  deliveriesMax: 25,
}
const calls: StoredCall[] = [
  { ...plain, headers: { tenant: 'a' }, sender: { from: 'shop-2', identity: null }, priority: 1 },
  { ...plain, to: { kind: 'nearest', key: null, tags: { zone: 'a' } }, notBeforeMs: 1 },
  { ...plain, to: { kind: 'owner', key: 'k', canary: { tags: { v: '2' }, share: 0.5, key: 'c' } } },
]
const members: Pick<Directory, 'candidates' | 'tags' | 'rttMs'> = {
  candidates: () => [parseNodeId('shop-1'), parseNodeId('shop-2')],
  tags: () => ({ zone: 'a' }),
  rttMs: () => 1,
}
const directory = members as Directory
const job = { id: 'a.1', application: 'mail', attempts: 1 }
const route = (call: StoredCall) =>
  routeOf(
    job,
    call,
    { isolation: 1, isShared: true, isControl: false, isSetAside: false },
    directory,
  )
const handoff = {
  ...{ ...job, envelope: JSON.stringify(plain), payload: Buffer.from('tea'), leftMs: 1_000 },
  history: { ageMs: 5, failures: [{ atMs: 1, code: 'ERR_NODOSUM_OVERLOAD', message: 'busy' }] },
}

/** Valid JSON can have any shape, so these targets also use the value that they have parsed. */
export const storedTargets: FuzzTargets = {
  'stored-envelope': jsonTarget(
    calls.map((call) => JSON.stringify(call)),
    (text) => {
      const call = parseStoredCall(text)
      if (call !== null) eligibleNodes(parseRoute(route(call)), 'mail', directory)
      return call !== null
    },
  ),
  'stored-route': jsonTarget(calls.map(route), (text) => {
    const parsed = parseRoute(text)
    eligibleNodes(parsed, 'mail', directory)
    return Object.keys(parsed).length > 0
  }),
  handoff: cborTarget([handoff], (value) => {
    const { leftMs, history } = parseHandoff(value)
    const times = [leftMs, history.ageMs].map(Math.round)
    assert(times.every(Number.isSafeInteger), 'a time does not fit in a database column')
  }),
}
