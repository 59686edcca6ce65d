import type { MessagingOptions } from '../options.ts'

/** A limit that was reached, and the option that sets it. */
export interface Limit {
  /** The option's path in `createNode`, such as `layers.messaging.requestQueueMax`. */
  readonly option: string
  readonly value: number
}

export function messagingLimit(name: keyof MessagingOptions, value: number): Limit {
  return { option: `layers.messaging.${name}`, value }
}

/** Appends the exceeded limit to an error message. */
export function withLimit(message: string, { option, value }: Limit): string {
  return `${message} (${option} is ${value})`
}
