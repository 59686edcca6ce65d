import {
  afterCoarse,
  type BootId,
  type ClusterName,
  type HostPort,
  type Logger,
  type NodeId,
  newBootId,
  type Random,
  type Scheduler,
} from '@nodosum/kernel'
import {
  RepeatedLines,
  redactingLogger,
  Supervisor,
  type TableSizes,
} from '@nodosum/kernel/internal'
import { adaptWinston, guardedLogger } from '@nodosum/kernel/node/internal'
import { EventTap } from '@nodosum/observability/internal'
import { listenOf } from '../config/node-config.ts'
import type { NodeConfig } from '../config/node-options.ts'
import { Cleanup } from './cleanup.ts'
import type { NodePorts } from './node-ports.ts'

/** The node's name, configuration and runtime services, which every wiring step needs. */
export interface Base {
  readonly config: NodeConfig
  readonly ports: NodePorts
  readonly cluster: ClusterName
  readonly nodeId: NodeId
  readonly bootId: BootId
  /** Resolved once, because finding the default host needs a file descriptor. */
  readonly listen: HostPort
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  readonly logLimits: RepeatedLines
  readonly events: EventTap
  readonly cleanup: Cleanup
  /** Steps of a graceful close that need the node to still be a member. */
  readonly beforeLeave: Cleanup
  /** Owners of bounded tables, whose sizes appear in the metrics. */
  readonly tableOwners: Set<{ countTables(tables: TableSizes): void }>
}

export function createBase(
  config: NodeConfig,
  nodeId: NodeId,
  rootLogger: Logger,
  ports: NodePorts,
  cleanup: Cleanup,
): Base {
  const cluster = config.cluster as ClusterName
  const { random } = ports
  const bootId = newBootId(random)
  const lines = new RepeatedLines(ports.scheduler)
  lines.samplesDebug = config.debugLogSampling === true
  cleanup.add(() => lines.close())
  const events = new EventTap(
    lines.of(guardedLogger(adaptWinston(rootLogger).child({ cluster, node_id: nodeId }))),
  )
  const logger = redactingLogger(events.logger)
  const scheduler = supervisedScheduler(ports.scheduler, new Supervisor({ logger, name: 'node' }))
  const names = { cluster, nodeId, bootId, listen: listenOf(config) }
  const tableOwners = new Set([lines])
  return {
    ...names,
    config,
    ports,
    scheduler,
    random,
    logger,
    logLimits: lines,
    events,
    cleanup,
    beforeLeave: new Cleanup(),
    tableOwners,
  }
}

/** Logs and counts exceptions from timers, so that they cannot crash the process. */
export function supervisedScheduler(scheduler: Scheduler, supervisor: Supervisor): Scheduler {
  return {
    nowMs: () => scheduler.nowMs(),
    wallMs: () => scheduler.wallMs(),
    idleMs: scheduler.idleMs?.bind(scheduler),
    threadTimes: scheduler.threadTimes?.bind(scheduler),
    after: (delayMs, run) => scheduler.after(delayMs, supervisor.guard('timer', run)),
    coarse: (delayMs, run) => afterCoarse(scheduler, delayMs, supervisor.guard('timer', run)),
    alignCoarse: scheduler.alignCoarse?.bind(scheduler),
    soon: scheduler.soon && ((run) => scheduler.soon?.(supervisor.guard('turn', run))),
    immediate: (run) => scheduler.immediate(supervisor.guard('turn', run)),
  }
}
