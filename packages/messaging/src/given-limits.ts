import { withBacklogLimit } from '@nodosum/jobs/internal'
import { type ApplicationOptions, type MessagingOptions, messagingOptions } from './options.ts'

/** Limits that apply to each method by default, and to the whole application once the user sets them. */
export type SharedLimit = 'handlerConcurrencyMax' | 'requestQueueMax'

type Given = { readonly [Name in keyof MessagingOptions]?: MessagingOptions[Name] | undefined }

/** Adds to parsed options what depends on whether the user has set one, which parsing hides. */
export function withGivenLimits<Options extends MessagingOptions>(
  parsed: Options,
  given: Given | undefined,
): Options {
  const names = ['handlerConcurrencyMax', 'requestQueueMax'] as const
  return {
    ...withBacklogLimit(parsed, given),
    streamsPerPeerMax: given?.streamsPerPeerMax ?? parsed.streamsMax,
    givenLimits: names.filter((name) => given?.[name] !== undefined),
  }
}

let defaults: MessagingOptions | undefined

export function isGiven(
  options: ApplicationOptions & { readonly givenLimits?: readonly SharedLimit[] },
  name: SharedLimit,
): boolean {
  defaults ??= messagingOptions.defaults()
  return options[name] !== defaults[name] || options.givenLimits?.includes(name) === true
}
