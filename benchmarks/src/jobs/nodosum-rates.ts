/** Runs the backlog of one tenant at its rate, on three workers. */
import { contract, createNode, job, type NodeOptions } from 'nodosum'
import { type CallMeter, HandledJobs, statementsOf } from './call-meter.ts'
import { type Job, jobsOf, paddingFor } from './job-queue.ts'
import { payload } from './nodosum-queue.ts'

const { max, perMs } = { max: 20, perMs: 1_000 }
const workers = 3
const hooks = contract('hooks', { deliver: job({ payload, groupRate: { max, perMs } }) })

/** Each round has its own tenant, whose count is empty. */
let rounds = 0

/** @throws if a job is lost, runs twice or starts early */
export async function runRated(
  options: NodeOptions,
  size: number,
  meter: CallMeter,
): Promise<void> {
  const [handled, startsMs] = [new HandledJobs(), [] as number[]]
  const deliver = ({ id }: Job): void => {
    startsMs.push(performance.now())
    handled.add(id)
  }
  await using nodes = new AsyncDisposableStack()
  const start = async (at: number, seedPort?: number) => {
    const own = {
      nodeId: `rated-${rounds}-${at}`,
      cluster: `rated-${rounds}`,
      ...(seedPort && { join: {}, discovery: { seeds: [`127.0.0.1:${seedPort}`] } }),
    }
    const node = await createNode({
      ...options,
      ...own,
      applications: [hooks.implement({ deliver })],
    })
    return nodes.adopt(node, () => node.close())
  }
  rounds += 1
  const sender = await start(0)
  for (let at = 1; at < workers; at++) await start(at, sender.address.port)
  const beganMs = performance.now()
  const run = async (): Promise<number> => {
    await sender.enqueueMany(hooks.deliver, jobsOf(size, paddingFor(128)), { group: 'tenant' })
    return await handled.take(size, async () => true)
  }
  const statements = await statementsOf(() => meter.perJob('rated-job', size, run))
  if (startsMs.some((ms, at) => ms < beganMs + Math.floor(at / max) * perMs))
    throw new Error('a job has started before its rate allowed')
  const periods = startsMs.slice(max).map((ms, at) => ms - Number(startsMs[at]))
  const idealMs = (size / max - 1) * perMs
  meter.costs['rate-share'] = idealMs / (Number(startsMs.at(-1)) - Number(startsMs[0]))
  meter.costs['rate-statements'] = statements / size
  meter.more['period-ms'] = Math.min(...periods)
}
