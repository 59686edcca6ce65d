import { type ControlCaller, isNodosumError, type Logger } from '@nodosum/kernel'
import { errorFields } from '@nodosum/kernel/internal'
import type {
  DeadLetter,
  DeadLetterOperation,
  LetterQuery,
  OpenedLetter,
} from '../core/dead-letter.ts'
import type { DeadLettersRequest } from '../core/peer-protocol.ts'
import { payloadsRemedy, redactLetter, withoutStack } from '../core/redaction.ts'
import type { AdminNode, DeadLetterBox } from '../ports.ts'
import { countErrors, errorOf } from './letter-errors.ts'

/** Peers compare this text, so it must not change. */
export const payloadsDisabledReason = 'payload access is disabled; set admin.tokens.payloads'

interface DeadLettersResponse {
  readonly result: unknown
  /** Whether other nodes use the same store. */
  readonly isShared: boolean
  /** The matches that a replay leaves out, if any. */
  readonly skipped?: number
}

/** Runs dead-letter operations on this node's store. */
export class DeadLetterService {
  /** Whether this node's options allow any client to see payloads. */
  showsPayloads = false
  readonly #logger: Logger

  constructor(logger: Logger) {
    this.#logger = logger
  }

  /** Resolves with the result, or with a human-readable reason for the failure. */
  async answer(
    node: AdminNode,
    { letters: requested, skipsShared }: DeadLettersRequest,
    peer?: ControlCaller,
  ): Promise<DeadLettersResponse | { readonly problem: string }> {
    try {
      // This node's own routes have checked the caller's scopes.
      const showsPayloads = peer === undefined || this.showsPayloads
      const showsText = showsPayloads && requested.payloads === true
      const { errorId, ...query } = 'query' in requested ? requested.query : ({} as LetterQuery)
      const operation = { ...requested, query }
      const matches = (letter: DeadLetter) => errorOf(letter, showsText).errorId === errorId
      const box = await node.openDeadLetters(peer, errorId === undefined ? undefined : matches)
      if (box === null) return { result: null, isShared: false }
      const { isShared } = box
      if (operation.what === 'read' && !showsPayloads) {
        const found = await box.list({ messageId: operation.messageId, after: 0, limit: 1 })
        if (found.length === 0) return { result: null, isShared }
        return { problem: payloadsDisabledReason }
      }
      if (isShared && skipsShared) return { result: null, isShared }
      if (operation.what === 'count' || operation.what === 'replay')
        return { ...(await this.#replay(box, operation)), isShared }
      return { result: await this.#run(box, operation, showsPayloads), isShared }
    } catch (error) {
      if (isNodosumError(error, 'ERR_NODOSUM_ACL_DENIED'))
        return { problem: `${error.code}: ${error.message}` }
      return { problem: `store error: ${(error as Error).message}` }
    }
  }

  async #run(
    box: DeadLetterBox,
    operation: Exclude<DeadLetterOperation, { readonly what: 'count' | 'replay' }>,
    showsPayloads: boolean,
  ): Promise<unknown> {
    switch (operation.what) {
      case 'errors':
        return await countErrors(box, showsPayloads && operation.payloads === true)
      case 'list': {
        const { query, after, limit } = operation
        const stored = await box.list({ ...query, after, limit })
        const placeholder = operation.payloads
          ? `[hidden by the node that stores it: ${payloadsRemedy}]`
          : undefined
        const letters =
          operation.payloads && showsPayloads
            ? stored
            : stored.map((one) => redactLetter(one, placeholder))
        if (query.messageId !== undefined) return letters
        // A page must fit in one message.
        return letters.map((one) => ({
          ...one,
          failures: one.failures.slice(-1).map(withoutStack),
        }))
      }
      case 'read': {
        // The payload alone can fill a message.
        const letter: Partial<OpenedLetter> | null = await box.read(operation.messageId)
        if (letter?.failures === undefined) return letter
        return { ...letter, failures: letter.failures.map(withoutStack) }
      }
      case 'purge':
        return await box.purge(operation.query)
    }
  }

  async #replay(
    box: DeadLetterBox,
    operation: DeadLetterOperation & { readonly query: LetterQuery },
  ): Promise<Omit<DeadLettersResponse, 'isShared'>> {
    const query = { ...operation.query, ...('force' in operation && { force: operation.force }) }
    // Only a shared store has steps and own ids, and so jobs to skip.
    const all = box.isShared ? await countMatches(box, operation.query) : 0
    const count = await box.replay({ ...query, dryRun: true })
    const isRefused = query.messageId !== undefined && all > count
    // A replay can take hours, so it continues in the background.
    if (operation.what === 'replay' && !isRefused)
      box.replay({ ...query, perSecond: operation.perSecond }).catch((error: unknown) => {
        const fields = { event: 'task.failed', task: 'replay', ...errorFields(error) }
        this.#logger.error(fields, 'dead-letter replay did not complete')
      })
    return { result: count, ...(all > count && { skipped: all - count }) }
  }
}

const pageSize = 1_000

async function countMatches(box: DeadLetterBox, query: LetterQuery): Promise<number> {
  let [count, after] = [0, 0]
  for (;;) {
    const page = await box.list({ ...query, after, limit: pageSize })
    count += page.length
    const last = page[pageSize - 1]
    if (last === undefined) return count
    after = last.position
  }
}
