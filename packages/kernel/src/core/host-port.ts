/** A network endpoint. */
export interface HostPort {
  /** An IPv4 or IPv6 literal, never a host name: discovery resolves names. */
  readonly host: string
  /** 1 to 65,535, or 0 to bind any free port. */
  readonly port: number
}

/** `10.0.0.1:6969` or `[::1]:6969`. */
export function formatHostPort({ host, port }: HostPort): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
}

/**
 * Returns the key for per-source limits: an IPv4 address, or the /64 prefix of an IPv6 address, since one
 * machine usually owns a whole /64.
 */
export function sourceOf(host: string): string {
  if (!host.includes(':')) return host
  const [address = ''] = host.split('%')
  const [head = '', tail] = address.split('::')
  const before = head === '' ? [] : head.split(':')
  const after = tail === undefined || tail === '' ? [] : tail.split(':')
  // An IPv4 suffix (as in ::ffff:1.2.3.4) counts as two 16-bit IPv6 groups.
  const afterGroups = after.length + (after.at(-1)?.includes('.') === true ? 1 : 0)
  const zeros = tail === undefined ? 0 : Math.max(0, 8 - before.length - afterGroups)
  const groups = [...before, ...Array<string>(zeros).fill('0'), ...after]
  return groups
    .slice(0, 4)
    .map((group) => group.toLowerCase().replace(/^0+(?=.)/, ''))
    .join(':')
}
