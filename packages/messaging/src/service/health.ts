import type { HealthCheck, HealthProblem } from '@nodosum/kernel'
import { healthCheck, listNames, schedulePrefix } from '@nodosum/kernel/internal'
import { requestProblemTitles } from '../base/problem-titles.ts'
import type { MemorySnapshot } from '../overload/memory-budget.ts'
import type { ApplicationSnapshot } from '../policy/application-snapshot.ts'

/** Send buffer fill ratio that counts as congested. Bulk lanes block at 3/4, sooner for large messages. */
const congestedRatio = 2 / 3

/**
 * The `messaging` health check: dropped messages, memory, send buffers, error budgets and circuit breakers.
 *
 * @param buffered `budgets.buffered` of the session table
 */
export function messagingHealth(
  applications: Readonly<Record<string, ApplicationSnapshot>>,
  { sheds, heldBytes, maxBytes }: MemorySnapshot,
  buffered: { readonly bytes: number; readonly bytesMax: number },
  drops: readonly HealthProblem[] = [],
): HealthCheck {
  const problems: HealthProblem[] = [...drops]
  if (sheds !== 'nothing') {
    const effect = sheds === 'bulk' ? 'messages wait' : 'messages wait and requests are rejected'
    problems.push({
      title: 'Messaging is low on memory',
      detail: `memory is low, so ${effect}: ${heldBytes} of ${maxBytes} bytes used`,
      remedy: 'Find the slow handlers with "nodosum pending", or add nodes.',
    })
  }
  if (buffered.bytes >= buffered.bytesMax * congestedRatio) {
    const used = `${buffered.bytes} of ${buffered.bytesMax} bytes used (layers.streams.nodeBufferBytesMax)`
    problems.push({
      title: 'Peers are not keeping up',
      detail: `peers are not keeping up, so messages wait: ${used}`,
      remedy: 'Find the slow receiver with "nodosum streams".',
    })
  }
  for (const [id, { errorBudget, peerErrorBudgets, breakers }] of Object.entries(applications)) {
    const titles = requestProblemTitles(id)
    const subject = { kind: 'application', name: id } as const
    const open = breakers.filter(({ state }) => state !== 'closed').map(({ peer }) => peer)
    const methods = [...new Set(breakers.flatMap((one) => one.methods ?? []))]
    if (errorBudget.burn >= 1) {
      problems.push({
        title: titles.failing,
        subject,
        detail: `the error budget of ${id} is exhausted (burn ${errorBudget.burn.toFixed(1)})`,
        remedy: `Find the errors with "nodosum tap ${id}".`,
      })
      const failing = peerErrorBudgets.filter(({ burn, peer }) => burn >= 1 && !open.includes(peer))
      const names = listNames(failing.map(({ peer }) => peer))
      if (failing.length > 0) {
        problems.push({
          title: titles.failingOnSome,
          subject,
          detail: `${id} has a high error rate on ${names}`,
          remedy: 'Check the logs and the load of those nodes, or drain them.',
          peers: failing.map(({ peer }) => peer),
        })
      }
    }
    if (open.length > 0) {
      problems.push({
        title: titles.unanswered,
        subject,
        detail: `${id} gets no replies from ${open.join(', ')}${methods.length > 0 ? ` to ${listNames(methods)}` : ''}`,
        remedy: 'Find the stuck handlers with "nodosum pending".',
        peers: open,
      })
    }
  }
  // These include the contracts that the node only calls, or uses for topics.
  const count = Object.keys(applications).filter((id) => !id.startsWith(schedulePrefix)).length
  const summary = `${count} ${count === 1 ? 'contract' : 'contracts'} in use`
  return healthCheck('messaging', summary, problems)
}
