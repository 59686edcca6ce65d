import type { HostPort } from '@nodosum/kernel'

/** Describes why a peer address is invalid, or returns null. Host names must be resolved by discovery. */
export function addressProblem({ host, port }: HostPort): string | null {
  if (!Number.isInteger(port) || port < 1 || port > 65_535) {
    return `an HTTP/2 peer needs a port from 1 to 65535, got ${String(port)}`
  }
  if (typeof host !== 'string' || !(isV4(host) || isV6(host))) {
    return `an HTTP/2 peer needs an IP address, got ${JSON.stringify(host)}: resolve the name first`
  }
  return null
}

function isV4(host: string): boolean {
  const parts = host.split('.')
  return parts.length === 4 && parts.every((part) => /^\d{1,3}$/.test(part) && Number(part) <= 255)
}

/** A loose check that keeps host names away from the resolver; the OS validates the address fully. */
function isV6(host: string): boolean {
  return /^[0-9a-fA-F.]*:[0-9a-fA-F:.]*(%[\w.-]+)?$/.test(host)
}
