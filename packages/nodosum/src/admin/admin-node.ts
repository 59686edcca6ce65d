import { type AdminNode, createAdminNode } from '@nodosum/admin'
import { redactForReaders, redactStrings } from '@nodosum/kernel/internal'
import type { RunningNode } from '../api/running-node.ts'
import { adminApplication } from '../base/internal-applications.ts'
import { redactedConfig } from '../config/redacted-config.ts'
import { mayHaveMessages } from '../wiring/store.ts'
import type { Layers } from '../wiring/wire-layers.ts'

/** Gives the admin service access to a node that has joined. */
export function connectAdmin(node: RunningNode, layers: Layers): AdminNode {
  const { config, messaging, sessions, network, relays, hubs, quorum } = layers
  return createAdminNode({
    nodeId: node.id,
    clock: layers.scheduler,
    channel: messaging.application(adminApplication),
    messaging,
    jobs: layers.jobs,
    sessions,
    access: layers.security.access,
    schedules: layers.schedules ?? undefined,
    dataDirectory: config.dataDirectory,
    mayHaveMessages: () => mayHaveMessages(config),
    members: () =>
      node.members().map((member) => {
        const { tags, cohort } = member
        return cohort === undefined ? member : { ...member, tags: { cohort, ...tags } }
      }),
    measureLinks: () => {
      network.pool.measure()
      relays?.pool.measure()
    },
    status: () => {
      const { hash: configurationHash, version } = node.configuration
      const direct = network.pool.links()
      const connections = [...direct.connections, ...(relays?.pool.links().connections ?? [])]
      const links = { ...direct, connections, relayed: relays?.topology.relayed() ?? [] }
      const certificateEndsAtMs = layers.security.identity.notAfterMs
      return {
        ...redactStrings(node.health(), redactForReaders),
        configurationHash,
        version,
        certificateEndsAtMs,
        drainState: node.drains.state,
        drainReport: node.drains.result,
        links,
      }
    },
    drain: () => node.drains.drain({}, 'operator'),
    undrain: () => node.drains.undrain('operator'),
    removeMember: (nodeId) => node.removeMember(nodeId),
    gossipKeys: node.gossipKeys,
    changeVoters: (nodeIds) => node.changeVoters(nodeIds),
    recoverVoters: (nodeIds) => node.recoverVoters(nodeIds),
    topics: () => messaging.topics.snapshot(),
    state: () => layers.messaging.states.stats(),
    hubs: () => hubs?.snapshot(),
    connections: () => ({ ...network.pool.snapshot(), ...(hubs && { hubs: hubs.snapshot() }) }),
    configuration: () => ({ ...node.configuration, options: redactedConfig(node.config) }),
    quorum: quorum ?? undefined,
    locks: () => quorum?.snapshot(),
  })
}
