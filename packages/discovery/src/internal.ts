/** For Nodosum's own packages. Nothing here is covered by the compatibility promises. */

export { defaultListenHost } from './adapters/own-hosts.ts'
export { ForeignMembers } from './foreign-members.ts'
export type { MonitoredDiscovery } from './monitored-discovery.ts'
export { openDiscovery } from './open-discovery.ts'
export { discoverySources } from './options/sources.ts'
export { Outsiders } from './outsiders.ts'
export { isVacant } from './registry-reader.ts'
