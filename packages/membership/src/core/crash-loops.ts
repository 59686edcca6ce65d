import { isDown, type Member, type MemberChange } from './member.ts'

/** Kubernetes waits up to five minutes before a restart, so three crashes can take more than ten. */
const windowMs = 900_000
const overAfterMs = 360_000
const crashesMin = 3
const crashesMax = 64
/** A successor at the same address can join this long before the crash is detected. */
const detectionMs = 30_000

interface Run {
  readonly member: Member
  readonly joinedMs: number
  readonly wasDraining: boolean
}

interface Crash extends Run {
  readonly atMs: number
  /** False while the process may only be paused or cut off. */
  isCertain: boolean
}

/** Detects processes that crash one after another, whatever their names are. */
export class CrashLoops {
  /** The present members, by node id. */
  readonly #runs = new Map<string, Run>()
  #crashes: Crash[] = []

  memberChanged(nowMs: number, { member }: MemberChange): void {
    const { nodeId, bootId, state } = member
    const run = this.#runs.get(nodeId)
    const same = run?.member.bootId === bootId ? run : undefined
    if (state !== 'failed')
      this.#crashes = this.#crashes.filter((crash) => crash.member.bootId !== bootId)
    if (run?.wasDraining === false && (same === undefined || state === 'failed')) {
      this.#crashes.push({ ...run, atMs: nowMs, isCertain: false })
      if (this.#crashes.length > crashesMax) this.#crashes.shift()
    }
    for (const crash of this.#crashes)
      crash.isCertain ||= crash.member.nodeId === nodeId && crash.member.bootId !== bootId
    if (isDown(state)) return void this.#runs.delete(nodeId)
    const wasDraining = state === 'draining' || (state === 'suspect' && same?.wasDraining === true)
    this.#runs.set(nodeId, { member, joinedMs: same?.joinedMs ?? nowMs, wasDraining })
  }

  memberGone({ bootId }: Member): void {
    for (const crash of this.#crashes) crash.isCertain ||= crash.member.bootId === bootId
  }

  /** Returns the crashed processes of an ongoing loop, the latest last. Processes that die together are no loop. */
  find(nowMs: number): readonly Member[] {
    const chain: Crash[] = []
    for (const crash of this.#crashes) {
      if (!crash.isCertain || nowMs - crash.atMs > windowMs) continue
      const previous = chain.at(-1)
      if (previous === undefined || succeeds(crash, previous)) chain.push(crash)
    }
    const isOngoing = chain.some(({ atMs }) => nowMs - atMs < overAfterMs)
    return chain.length >= crashesMin && isOngoing ? chain.map(({ member }) => member) : []
  }
}

function succeeds(next: Crash, previous: Crash): boolean {
  const [one, other] = [next, previous].map(({ member }) => member.addresses[0])
  const isSamePlace = one?.host === other?.host && one?.udpPort === other?.udpPort
  return next.joinedMs >= previous.atMs - (isSamePlace ? detectionMs : 0)
}
