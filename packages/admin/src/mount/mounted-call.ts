/** What a web framework knows about a request, beyond the Fetch API. */
export interface MountedCall {
  /** The framework's request object, for `authorize`. Default: the Fetch request. */
  readonly native?: unknown
  readonly address?: string | null | undefined
  /** The last segment of the mount path, if the page was requested without a final slash. */
  readonly folder?: string | undefined
  readonly isServerClosing?: () => boolean
  /** Calls `ended` when the response is fully sent or the client disconnects. */
  readonly onFinished?: (ended: () => void) => void
}

/** Serves a request whose URL is relative to the mount path. */
export type MountedHandler = (request: Request, call: MountedCall) => Promise<Response>

/**
 * Removes the mount path from a URL. It counts segments, because frameworks decode their parameters, and an id
 * may contain an encoded slash.
 */
export function belowMount(
  full: string,
  depth: number,
): { url: string; folder: string | undefined } {
  const { origin, pathname, search } = new URL(full)
  const segments = pathname.split('/')
  const rest = segments.slice(depth + 1)
  const folder = rest.length === 0 ? segments.at(-1) : undefined
  return { url: `${origin}/${rest.join('/')}${search}`, folder }
}

/** Counts the segments of a path or route pattern, without its final slash or wildcard. */
export function depthOf(path: string): number {
  return (
    path
      .replaceAll(/\{[^{}]*\}/g, '')
      .replace(/\/?\*?$/, '')
      .split('/').length - 1
  )
}
