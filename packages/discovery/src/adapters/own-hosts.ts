import { isIPv6 } from 'node:net'
import { networkInterfaces } from 'node:os'
import type { HostPort } from '@nodosum/kernel'
import { formatHostPort } from '@nodosum/kernel/internal'

const hostsMax = 4

/** Bridges to local containers and virtual machines. Every machine has the same addresses on them. */
const localBridge = /^(docker|podman|br-|virbr|lx[cd]br|cni|kube-)/

/** Returns the IP addresses at which peers may reach a socket bound to `listenHost`, most likely first. */
export function ownHosts(
  listenHost: string,
  interfaces?: ReturnType<typeof networkInterfaces>,
): readonly string[] {
  if (listenHost !== '0.0.0.0' && listenHost !== '::') return [listenHost]
  const usable = Object.entries(interfaces ?? networkInterfaces())
    .flatMap(([name, all = []]) => all.map((one) => ({ ...one, name })))
    .filter(({ address, internal }) => !internal && !isLinkLocal(address))
    .filter(({ address }) => listenHost === '::' || !isIPv6(address))
  if (usable.length === 0) return ['127.0.0.1']
  const external = usable.filter(({ name }) => !localBridge.test(name))
  return (external.length > 0 ? external : usable)
    .map(({ address }) => address)
    .sort((a, b) => rank(a) - rank(b))
    .slice(0, hostsMax)
}

/** Private networks come first, IPv6 before IPv4: on some platforms, IPv4 leads only to the internet. */
function rank(address: string): number {
  if (/^f[cd]/i.test(address)) return 0
  return /^(10|172\.(1[6-9]|2\d|3[01])|192\.168)\./.test(address) ? 1 : 2
}

/** Returns the wildcard address to listen on: `::` on an IPv6-only machine, otherwise `0.0.0.0`. */
export function defaultListenHost(
  interfaces: ReturnType<typeof networkInterfaces> = networkInterfaces(),
): '0.0.0.0' | '::' {
  const external = Object.values(interfaces).flatMap((all = []) =>
    all.filter((one) => !one.internal),
  )
  // A container in an IPv6-only network may have a link-local IPv4 address for outbound traffic.
  const routable = external.filter(({ address }) => !isLinkLocal(address))
  const deciding = routable.length > 0 ? routable : external
  return deciding.length > 0 && deciding.every(({ family }) => family === 'IPv6') ? '::' : '0.0.0.0'
}

function isLinkLocal(address: string): boolean {
  return /^(169\.254\.|fe[89ab].:)/i.test(address)
}

/** Returns an error message if a socket bound to `host` cannot reach an address's IP family, else null. */
export function familyProblem(host: string, addresses: readonly HostPort[]): string | null {
  // A dual-stack socket reaches both IPv4 and IPv6.
  if (host === '::') return null
  const other = addresses.find((address) => isIPv6(address.host) !== isIPv6(host))
  if (other === undefined) return null
  const [own, needed] = isIPv6(host) ? ['IPv6', 'IPv4'] : ['IPv4', 'IPv6']
  return `${formatHostPort(other)} is an ${needed} address, but listen.host is ${host}, which is only ${own}: set it to "::" for both`
}
