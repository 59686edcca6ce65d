import { readFileSync } from 'node:fs'
import type { HostPort } from '@nodosum/kernel'

/**
 * Returns how many datagrams the OS dropped because the socket's receive buffer was full. The process never
 * sees them, so the count comes from /proc. Null on systems other than Linux.
 */
export function systemDrops({ host, port }: HostPort): number | null {
  const isV6 = host.includes(':')
  let table: string
  try {
    table = readFileSync(isV6 ? '/proc/net/udp6' : '/proc/net/udp', 'latin1')
  } catch {
    return null
  }
  return dropsIn(table, isV6 ? '' : hexOf(host), port)
}

/**
 * Returns the drop count, which is the last column of the socket's row in /proc/net/udp.
 *
 * @param address in the table's hex format; empty matches any address
 */
export function dropsIn(table: string, address: string, port: number): number | null {
  const wanted = `:${port.toString(16).toUpperCase().padStart(4, '0')}`
  for (const line of table.split('\n').slice(1)) {
    const columns = line.trim().split(/\s+/)
    const local = columns[1] ?? ''
    if (!local.endsWith(wanted) || !local.startsWith(address)) continue
    const drops = Number(columns.at(-1))
    return Number.isInteger(drops) ? drops : null
  }
  return null
}

/** Formats an address as /proc/net/udp does: hex bytes in little-endian order. */
function hexOf(host: string): string {
  return Uint8Array.from(host.split('.'), Number).reverse().toHex().toUpperCase()
}
