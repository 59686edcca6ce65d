import type {
  ClaimTerms,
  MessageStore,
  MessageToStore,
  Placement,
  StoredMessage,
} from '@nodosum/kernel'

export const waiting: Placement = { route: '', priority: 0, isRunning: false }
export const leaseEndMs = 5_000
export const firstPage = { after: 0, limit: 100 }

/** Creates a message without a route, which the next poll makes ready. */
export function message(id: string): MessageToStore {
  const payload = new TextEncoder().encode(`payload of ${id}`)
  const times = { acceptedMs: 10, expiresMs: 100_000, dueMs: 20 }
  return { id, application: 'shop', envelope: '{"to":"ä"}', payload, attempts: 0, ...times }
}

export function text(bytes: Uint8Array | null | undefined): string {
  return bytes ? new TextDecoder().decode(bytes) : 'nothing'
}

/** Creates a job that is ready to be claimed. */
export function job(id: string, placement: Partial<Placement> = {}): MessageToStore {
  return { ...message(id), dueMs: 0, placement: { ...waiting, ...placement } }
}

type Terms = Partial<Parameters<MessageStore['due']>[0]> & { readonly route?: string }

export function claim(
  store: MessageStore,
  { route = '', ...terms }: Terms = {},
): Promise<readonly StoredMessage[]> {
  const queue = { application: 'shop', route }
  return store.due({ nowMs: 100, untilMs: leaseEndMs, limit: 10, bytesMax: 1_000, queue, ...terms })
}

/** Claims jobs and returns `id:attempts` of each, sorted because a claim has no order. */
export async function claimIds(store: MessageStore, terms?: Terms): Promise<string> {
  return (await claim(store, terms))
    .map(({ id, attempts }) => `${id}:${attempts}`)
    .sort()
    .join()
}

/** Polls, and claims from each queue that has ready jobs. */
export async function claimDue(store: MessageStore, terms: ClaimTerms): Promise<StoredMessage[]> {
  const claimed: StoredMessage[] = []
  for (const { application, route } of (await store.queues.poll(terms.nowMs)).ready) {
    const limit = terms.limit - claimed.length
    if (limit > 0)
      claimed.push(...(await store.due({ ...terms, limit, queue: { application, route } })))
  }
  return claimed
}

export function idsOf(rows: readonly { readonly id: string }[]): string {
  return rows.map(({ id }) => id).join()
}
