import type {
  DrainStep,
  Guest,
  GuestReport,
  GuestWork,
  IdleWatch,
  LeaveStep,
  MemberNews,
} from '@nodosum/kernel/internal'

/** All guests of a node, as one. */
export class Guests implements Guest {
  readonly idleWatch: IdleWatch
  readonly #all: Guest[] = []

  constructor(idleWatch: IdleWatch) {
    this.idleWatch = idleWatch
  }

  /** A guest may build on the earlier ones, so it takes each step before them. */
  add(guest: Guest): void {
    this.#all.unshift(guest)
  }

  get inFlight(): number {
    return this.#all.reduce((sum, { inFlight }) => sum + inFlight, 0)
  }

  has(work: GuestWork): boolean {
    return this.#all.some((guest) => guest.has(work))
  }

  memberChanged(news: MemberNews): void {
    for (const guest of this.#all) guest.memberChanged(news)
    this.idleWatch.notify()
  }

  drain(step: DrainStep): void {
    for (const guest of this.#all) guest.drain(step)
  }

  watchDrain(): () => GuestReport {
    const watches = this.#all.map((guest) => guest.watchDrain())
    return () => {
      const reports = watches.map((report) => report())
      return {
        isComplete: reports.every(({ isComplete = true }) => isComplete),
        stateLost: reports.reduce((sum, { stateLost = 0 }) => sum + stateLost, 0),
        stored: () => reports.reduce((sum, { stored }) => sum + (stored?.() ?? 0), 0),
      }
    }
  }

  /** @throws the first failure, once all have ended the step */
  async leave(step: LeaveStep): Promise<void> {
    const results = await Promise.allSettled(this.#all.map((guest) => guest.leave(step)))
    for (const result of results) if (result.status === 'rejected') throw result.reason
  }

  close(error: Error): void {
    for (const guest of this.#all) guest.close(error)
    this.idleWatch.notify()
  }
}
