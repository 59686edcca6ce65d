import { ownerOf, type Target } from 'nodosum'
import { codeOf } from './call-results.ts'
import { checkReply } from './check-outcome.ts'
import type { StackChecker } from './stack-checker.ts'
import type { Call, StackProcess } from './stack-records.ts'

const probeTimeoutMs = 5_000
/** Keys whose owners are compared. */
const keys = ['key 1', 'key 2', 'key 3', 'key 4']

/** Sends one request between every pair of nodes; all must succeed. */
export async function askAll(
  checker: StackChecker,
  nodes: readonly StackProcess[],
  application: string,
): Promise<void> {
  const asked = nodes.flatMap((from) =>
    nodes.map(({ id }) => ask(checker, from, application, id, id, null)),
  )
  await Promise.all(asked.map(({ done }) => done))
}

/** Sends a request from every node to the owner of each key. */
export function askOwners(
  checker: StackChecker,
  nodes: readonly StackProcess[],
  application: string,
): { readonly calls: readonly Call[]; readonly done: Promise<void> } {
  const asked = nodes.flatMap((from) =>
    keys.map((key) => ask(checker, from, application, ownerOf(key), null, key)),
  )
  const done = Promise.all(asked.map((one) => one.done)).then(() => undefined)
  return { calls: asked.map(({ call }) => call), done }
}

function ask(
  checker: StackChecker,
  from: StackProcess,
  application: string,
  target: Target,
  to: string | null,
  key: string | null,
): { readonly call: Call; readonly done: Promise<void> } {
  const call = checker.asked(from, {
    way: 'request',
    application,
    lane: 'requests',
    to: to === null ? null : [to],
    key,
    job: {
      id: `${from.name}.probe ${from.calls.length} ${key ?? to}`,
      work: 0,
      fails: 0,
      pad: '',
    },
    timeoutMs: probeTimeoutMs,
    isIdempotent: false,
    isPatient: true,
  })
  const options = { timeoutMs: probeTimeoutMs }
  const work = from.node.application(application).request(target, call.job, options)
  const done = work.then(
    (reply) => {
      checkReply(checker, call, reply)
      checker.told(call, 'replied')
    },
    (error: unknown) => {
      checker.told(call, codeOf(error))
      checker.violated('all nodes are connected after settling', `${call.job.id}: ${codeOf(error)}`)
    },
  )
  return { call, done }
}
