interface Health {
  readonly status: string
  readonly checks: readonly { readonly name: string; readonly status: string }[]
}

/** A node's health status, as if the machine had never paused its process. One pause is reported for a minute. */
export function statusIgnoringLoad(node: { health(): Health }): string {
  const { status, checks } = node.health()
  const unwell = checks.filter((check) => check.status !== 'ok').map(({ name }) => name)
  return status === 'degraded' && unwell.join() === 'event-loop' ? 'ok' : status
}
