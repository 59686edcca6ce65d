import { NodosumError } from '@nodosum/kernel'
import type { JobStoreNodes } from '@nodosum/kernel/internal'
import type {
  DeadLetter,
  DeadLetterOperation,
  LetterCount,
  LetterErrors,
  LetterPage,
  LetterQuery,
  OpenedLetter,
} from '../core/dead-letter.ts'
import { isPresent } from '../core/node-report.ts'
import { type DeadLettersRequest, isObject } from '../core/peer-protocol.ts'
import type { AdminNode } from '../ports.ts'
import { onBehalfOf } from './forwarded-actions.ts'
import { mergeErrors, type StoreErrors } from './letter-errors.ts'
import { noAdminReason, responseOrReason } from './response-or-reason.ts'

/** The timeout is long because a node may have to scan its whole store. */
const requestTimeoutMs = 10_000

/** Each node of a silent database takes a whole timeout to fail. */
const failuresPerStoreMax = 3

const deniedPrefix = 'ERR_NODOSUM_ACL_DENIED: '

const undoneReason =
  'A job that ran a step after isLastAttempt was true may have undone earlier steps, as with a refund. To replay one anyway, run nodosum dead-letters replay ID --force'
const supersededReason = 'A job whose id has been enqueued again would run after the newer one.'

/** The start of a page: a store, a position in it, and whether a shared store has been listed already. */
interface Cursor {
  readonly store: string
  readonly position: number
  readonly skipsShared: boolean
}

interface Store extends Omit<JobStoreNodes, 'sharedId'> {
  /** The id of its only node, or `!` and its shared id, which sorts before all node ids. */
  readonly key: string
  readonly isShared: boolean
}

interface StoreAnswer {
  readonly skipped?: unknown
  readonly store: string
  readonly node: string
  readonly result: unknown
  readonly skipsShared: boolean
}

/**
 * Queries the dead letters of all stores, one at a time. A shared store without `queues` has no id, so its nodes
 * are skipped once any shared store has been read.
 */
export class ClusterDeadLetters {
  readonly #node: AdminNode
  readonly #user: string | undefined
  readonly #handleLocally: (request: DeadLettersRequest) => unknown

  constructor(
    node: AdminNode,
    handleLocally: (request: DeadLettersRequest) => unknown,
    user?: string,
  ) {
    this.#user = user
    this.#node = node
    this.#handleLocally = handleLocally
  }

  /**
   * Resolves with null if the cursor is malformed.
   *
   * @param after the `next` cursor of the previous page
   * @param payloads whether the caller has the `payloads` scope
   */
  async list(
    query: LetterQuery,
    after: string | undefined,
    limit: number,
    payloads = false,
  ): Promise<LetterPage | null> {
    const stores = await this.#stores()
    const cursor =
      after === undefined
        ? { store: '', position: 0, skipsShared: false }
        : parseCursor(after, stores)
    if (cursor === null) return null
    const letters: LetterPage['letters'][number][] = []
    let next: string | null = null
    const operationFor = (store: string): DeadLetterOperation => {
      const from = store === cursor.store ? cursor.position : 0
      return { what: 'list', query, after: from, limit: limit - letters.length, payloads }
    }
    const silent = await this.#query(stores, operationFor, cursor, (answer) => {
      const { store, node, result, skipsShared } = answer
      if (Array.isArray(result))
        letters.push(...result.map((letter: DeadLetter) => ({ node, ...letter })))
      if (letters.length < limit) return true
      next = `${letters.at(-1)?.position}${skipsShared ? 's' : ''}@${store}`
      return false
    })
    return { letters, next, silent }
  }

  /** @param payloads whether the caller has the `payloads` scope */
  async errors(payloads: boolean): Promise<LetterErrors> {
    const found: StoreErrors[] = []
    const errors = (): DeadLetterOperation => ({ what: 'errors', payloads })
    const silent = await this.#query(await this.#stores(), errors, null, ({ result }) => {
      if (isObject(result)) found.push(result as unknown as StoreErrors)
      return true
    })
    return { ...mergeErrors(found), silent }
  }

  /** Reads a dead letter with its payload. `letter` is null if no node returns it. */
  async read(
    messageId: string,
  ): Promise<Pick<LetterPage, 'silent'> & { letter: OpenedLetter | null }> {
    const found: OpenedLetter[] = []
    const read = (): DeadLetterOperation => ({ what: 'read', messageId })
    const silent = await this.#query(await this.#stores(), read, null, ({ node, result }) => {
      if (isObject(result)) found.push({ ...(result as unknown as OpenedLetter), node })
      return found.length === 0
    })
    return { letter: found[0] ?? null, silent }
  }

  async count(
    operation: DeadLetterOperation & { readonly what: 'count' | 'purge' | 'replay' },
  ): Promise<LetterCount> {
    if (operation.what !== 'count') this.#node.authorizeJobs(`${operation.what} dead letters`)
    const nodes = new Map<string, number>()
    const stores = await this.#stores()
    const change = (): DeadLetterOperation => operation
    let skippedCount = 0
    const silent = await this.#query(stores, change, null, ({ node, result, skipped }) => {
      if (typeof skipped === 'number') skippedCount += skipped
      if (typeof result === 'number' && result > 0) nodes.set(node, result)
      return true
    })
    const count = [...nodes.values()].reduce((sum, one) => sum + one, 0)
    const isOne = operation.query.messageId !== undefined
    const reason = isOne ? undoneReason : `${supersededReason} ${undoneReason}`
    const skipped = skippedCount > 0 && { skipped: { count: skippedCount, reason } }
    return { count, nodes: Object.fromEntries(nodes), silent, ...skipped }
  }

  async #stores(): Promise<Store[]> {
    const found = await this.#node.jobInspector.stores()
    // This node is always asked, because the request opens a store that is not open yet.
    const others = this.#node
      .members()
      .filter(isPresent)
      .slice(0, 1)
      .filter(({ nodeId }) => !found.some(({ nodes }) => nodes.includes(nodeId)))
      .map(({ nodeId }) => ({ sharedId: null, nodes: [nodeId], problem: null }))
    return [...found, ...others]
      .map(({ sharedId, nodes, problem }) => {
        const isShared = sharedId !== null
        return { key: isShared ? `!${sharedId}` : String(nodes[0]), isShared, nodes, problem }
      })
      .sort((one, other) => (one.key < other.key ? -1 : 1))
  }

  /** Queries stores until `onAnswer` returns false. Resolves with the nodes of those that could not be read. */
  async #query(
    stores: readonly Store[],
    operationFor: (store: string) => DeadLetterOperation,
    from: Cursor | null,
    onAnswer: (answer: StoreAnswer) => boolean,
  ): Promise<Readonly<Record<string, string>>> {
    const unreachable = this.#node.jobInspector.unreachable()
    const silent = unreachable.map(({ node, reason }) => [node, reason] as const)
    let skipsShared = from?.skipsShared ?? false
    for (const store of stores.filter(({ key }) => key >= (from?.store ?? ''))) {
      const letters = operationFor(store.key)
      const asked = await this.#ask(store, { letters, skipsShared: skipsShared && !store.isShared })
      if (Array.isArray(asked)) silent.push(...asked)
      else if (!onAnswer({ ...asked, store: store.key, skipsShared })) break
      else skipsShared ||= asked.isShared
    }
    return Object.fromEntries(silent)
  }

  /** Asks one node of the store after another. If none answers, resolves with the reason of each. */
  async #ask(
    { nodes, problem, isShared }: Store,
    request: DeadLettersRequest,
  ): Promise<
    | (Omit<StoreAnswer, 'store' | 'skipsShared'> & { isShared: boolean })
    | (readonly [string, string])[]
  > {
    if (problem !== null) return nodes.map((node) => [node, problem] as const)
    const self = this.#node.members()[0]?.nodeId
    const reasons: [string, string][] = []
    for (const node of nodes) {
      const answer = await responseOrReason(() =>
        node === self
          ? this.#handleLocally(request)
          : this.#node.ask(node, onBehalfOf(this.#user, request), { timeoutMs: requestTimeoutMs }),
      )
      if (typeof answer !== 'string')
        return {
          node,
          result: answer.result,
          isShared: answer.isShared === true,
          skipped: answer.skipped,
        }
      // If a peer refuses a change, the other stores may still make it.
      const isRead = ['read', 'list', 'errors'].includes(request.letters.what)
      if ((node === self || isRead) && answer.startsWith(deniedPrefix))
        throw new NodosumError('ERR_NODOSUM_ACL_DENIED', answer.slice(deniedPrefix.length))
      // A node with a silent database cannot respond either.
      const isSilent = isShared && answer === 'not responding'
      reasons.push([node, isSilent ? `${answer}, or waiting for its database` : answer])
      if (reasons.filter(([, why]) => why !== noAdminReason).length === failuresPerStoreMax) break
    }
    return reasons
  }
}

function parseCursor(after: string, stores: readonly Store[]): Cursor | null {
  const [, position, shared, name = ''] = /^(\d+)(s?)@(.+)$/.exec(after) ?? []
  if (position === undefined) return null
  // A shared store has no id until it is open, so the page that opened it names its node instead.
  const store = stores.find(({ nodes }) => nodes.includes(name))?.key ?? name
  return { store, position: Number(position), skipsShared: shared === 's' }
}
