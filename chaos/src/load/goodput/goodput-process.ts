/** The caller or a server of a cell, with default options: `goodput-process.ts <settings as JSON>`. */

import type { NodeOptions } from 'nodosum'
import { answerParent } from '../../child.ts'
import type { MemberSettings } from '../../cluster/member-settings.ts'
import { recordedNode } from '../../cluster/recorded-node.ts'
import { dispatch, type OrderOf } from '../../orders.ts'
import { Caller, type Step } from './caller.ts'
import type { Cell } from './cells.ts'
import { Handlers } from './workload.ts'

export interface GoodputSettings extends MemberSettings {
  readonly cell: Cell
  readonly role: 'caller' | 'server'
  readonly servers: readonly string[]
  readonly transport: NodeOptions['transport']
}

export interface NodeStats {
  /** Handlers that finished before their caller's deadline. */
  readonly finishedInTime: number
  /** Handlers that started after it. */
  readonly startedLate: number
  /** Handlers that started before it and finished after it. */
  readonly finishedLate: number
  readonly stalledConnections: number
}

export type GoodputOrder = OrderOf<typeof commands>

const settings = JSON.parse(process.argv[2] ?? '{}') as GoodputSettings
const { cell, role, servers, transport } = settings
const [endpoint] = settings.nodes
if (endpoint === undefined) throw new Error('the settings name no node')
const handlers = new Handlers(cell)
const node = await recordedNode(endpoint, settings, {
  applications: role === 'server' ? [handlers.implementation()] : [],
  transport,
})
if (node === null) throw new Error(`${endpoint.nodeId} failed to start; see its journal`)
const caller = new Caller(node, cell, servers)

const commands = {
  'warm-up': ({ requests }: { requests: number }) => caller.warmUp(requests),
  'measure-capacity': ({ forMs }: { forMs: number }) => caller.measureCapacity(forMs),
  offer: (order: { capacityPerSecond: number; steps: readonly Step[] }) =>
    caller.offer(order.capacityPerSecond, order.steps),
  /** Multiplies the duration of a server's handlers. */
  'slow-down': ({ factor }: { factor: number }) => {
    handlers.slowdown = factor
  },
  stats: (): NodeStats => ({
    ...handlers.counts,
    stalledConnections: node.metrics().connections.counters.stalled,
  }),
}
answerParent(dispatch(commands))
