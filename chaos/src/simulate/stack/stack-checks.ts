import type { ApplicationMetrics } from 'nodosum'
import type { StackChecker } from './stack-checker.ts'
import { messageApplications, requestApplication } from './stack-handlers.ts'
import { type Call, countedOf, type StackProcess, startsOf } from './stack-records.ts'

/** Counter values that the checker expects for one application of a process. */
interface Expected {
  /** Copies that were definitely accepted, and those that may have been. */
  readonly taken: number
  readonly maybe: number
  /** Copies whose handler has started. */
  readonly started: number
  /** Copies reported through `undelivered`. */
  readonly undelivered: number
  /** Minimum and maximum number of rejected broadcast copies, which `undelivered` also reports. */
  readonly refusedCopies: readonly [min: number, max: number]
}

/** No node misbehaves here, so no fault or load may cause a ban. */
export function checkBans(checker: StackChecker, process: StackProcess): void {
  for (const { nodeId, reason } of process.node.bans.list()) {
    checker.violated('no honest node is banned', `${process.name} banned ${nodeId}: ${reason}`)
  }
}

/** Checks that the node's counters match the checker; valid at any time. */
export function checkCounters(checker: StackChecker, process: StackProcess): void {
  const { applications } = process.node.metrics()
  const violated = (application: string, words: string, counters: ApplicationMetrics): void =>
    checker.violated(
      'the counters agree with the checker',
      `${process.name} ${application}: ${words}: ${JSON.stringify(counters)}`,
    )
  for (const [application, counters] of Object.entries(applications)) {
    const { accepted, delivered, rejected, expired, unknown, inFlight } = counters
    const sum = delivered + rejected + expired + unknown + inFlight
    if (accepted !== sum || inFlight < 0) violated(application, `the outcomes are ${sum}`, counters)
    const calls = process.calls.filter((call) => call.application === application)
    if (messageApplications.includes(application)) {
      checkMessages(expectedOf(process, calls, application), counters, (words) =>
        violated(application, words, counters),
      )
      continue
    }
    // Each call has at most one attempt in flight, and a hedged request, which is idempotent, has two.
    const pending = process.pending.get(application) ?? 0
    const mayHedge = calls.filter(({ answer, isIdempotent }) => answer === null && isIdempotent)
    if (inFlight > pending + Math.min(mayHedge.length, counters.hedges ?? 0))
      violated(application, `${pending} calls wait`, counters)
    if (application !== requestApplication) continue
    const replied = calls.filter(({ answer }) => answer === 'replied' || answer === remoteError)
    if (delivered !== replied.length) {
      violated(application, `${replied.length} callers have a reply`, counters)
    }
  }
}

const remoteError = 'ERR_NODOSUM_REMOTE_ERROR'

function checkMessages(
  { taken, maybe, started, undelivered, refusedCopies: [min, max] }: Expected,
  counters: ApplicationMetrics,
  violated: (words: string) => void,
): void {
  const { accepted, delivered, rejected, expired, unknown } = counters
  if (accepted < taken || accepted > taken + maybe) {
    violated(`${taken} to ${taken + maybe} were accepted`)
  }
  if (delivered > started) violated(`${started} handlers have started`)
  const refused = undelivered - rejected - expired - unknown
  const dropped = Object.values(counters.messages.dropped).reduce((sum, count) => sum + count, 0)
  if (refused < min || refused > max || dropped !== undelivered) {
    violated(`${undelivered} were reported as undelivered`)
  }
}

function expectedOf(process: StackProcess, calls: readonly Call[], application: string): Expected {
  let [taken, maybe, started, refused, mayBeRefused] = [0, 0, 0, 0, 0]
  for (const call of calls) {
    for (const copy of countedOf(call)) {
      if (copy.hasStarted) started += 1
      if (copy.hasStarted || copy.taken === 'yes') taken += 1
      else if (copy.taken === 'maybe') maybe += 1
      else if (call.way === 'broadcast') refused += 1
    }
    if (call.answer === null && call.way === 'broadcast') mayBeRefused += copiesMax
    // The targets have not been reported yet.
    if (call.answer === null && call.way !== 'try') maybe += copiesMax
  }
  const told = [...process.undelivered.values()].filter((one) => one.application === application)
  const refusedCopies = [refused, refused + mayBeRefused] as const
  return { taken, maybe, started, undelivered: told.length, refusedCopies }
}

/** A broadcast reaches every node. */
const copiesMax = 8

/** Checks that no call is pending once the cluster is idle. */
export function checkAnswered(checker: StackChecker): void {
  for (const process of checker.processes) {
    const waiting = process.calls.filter(({ answer }) => answer === null)
    const [first] = waiting
    if (first === undefined) continue
    checker.violated(
      'every call has one outcome',
      `${waiting.length} have none, as ${first.job.id}`,
    )
  }
}

/** Checks that everything this process accepted has completed. */
export function checkIdle(checker: StackChecker, process: StackProcess): void {
  for (const [application, { inFlight }] of Object.entries(process.node.metrics().applications)) {
    if (inFlight === 0) continue
    const words = `${inFlight} of ${application} in flight at ${process.name}`
    checker.violated('nothing is in flight at rest', words)
  }
}

/** Checks that the `undelivered` reports match the messages whose handler never started. */
export function checkConservation(checker: StackChecker, process: StackProcess): void {
  for (const application of messageApplications) {
    const missing = process.calls
      .filter((call) => call.application === application)
      .flatMap((call) =>
        countedOf(call).map((copy) => {
          // A rejected copy of a broadcast must be reported too.
          const isRefusedCopy = call.way === 'broadcast' && copy.taken === 'no'
          return { ...copy, taken: isRefusedCopy ? 'yes' : copy.taken, id: call.job.id }
        }),
      )
      .filter(({ hasStarted, taken }) => !hasStarted && taken !== 'no')
    const told = [...process.undelivered]
      .filter(
        ([messageId, one]) => one.application === application && !checker.hasStarted(messageId),
      )
      .map(([, { to }]) => to)
    const lost = (of: typeof missing, heard: number, where: string): void => {
      const sure = of.filter(({ taken }) => taken === 'yes').length
      if (heard >= sure && heard <= of.length) return
      const range = `${sure} to ${of.length} of ${process.name} to ${where} (${application})`
      const words = `${range} did not start, ${heard} were reported, such as ${of[0]?.id ?? 'none'}`
      checker.violated('no message is lost silently', words)
    }
    lost(missing, told.length, 'all')
    // A message routed by a rule may have gone to any node.
    const byRule = missing.filter(({ node }) => node === null)
    for (const to of new Set(told)) {
      const heard = told.filter((node) => node === to).length
      const named = missing.filter(({ node }) => node === to)
      if (heard > named.length + byRule.length) lost(named, heard, to)
    }
    for (const to of new Set(missing.map(({ node }) => node))) {
      const named = missing.filter(({ node }) => node === to)
      const sure = named.filter(({ taken }) => taken === 'yes').length
      const heard = told.filter((node) => node === to).length
      if (to !== null && heard < sure) lost(named, heard, to)
    }
  }
}

/** Checks that, once the cluster has settled, all requests for a key go to one owner. */
export function checkOwners(checker: StackChecker, calls: readonly Call[]): void {
  const owners = new Map<string, Set<string>>()
  for (const call of calls) {
    const nodes = owners.get(call.key ?? '') ?? new Set<string>()
    for (const { at } of startsOf(call)) nodes.add(at.id)
    owners.set(call.key ?? '', nodes)
  }
  for (const [key, nodes] of owners) {
    if (nodes.size !== 1)
      checker.violated('a key has one owner', `${key}: ${[...nodes].join(', ')}`)
  }
}
