import type { FailedDelivery } from '@nodosum/kernel'
import { keepMarks, markReceived, type TextRanges } from '@nodosum/kernel/internal'

/** Restores the error of a job's last failed attempt, so that logs hide its private parts. */
export function lastErrorOf(failures: readonly FailedDelivery[]): Error {
  const {
    code,
    message = '',
    name: type = 'Error',
    stack = `${type}: ${message}`,
    privateRanges,
  } = failures.at(-1) ?? {}
  markReceived(message, privateRanges)
  markReceived(stack, privateRanges && causeRanges(stack))
  const error = Object.assign(new Error(message), { name: type, code, stack })
  keepMarks(error, message + stack)
  return error
}

/** A stored stack has no ranges of its own, so the whole texts of its causes are private. */
function causeRanges(stack: string): TextRanges {
  const texts = stack.matchAll(/(?<=\nCaused by: ).+?(?=\n +at |$)/gs)
  return Array.from(texts, ({ 0: text, index }) => [index, index + text.length] as const)
}
