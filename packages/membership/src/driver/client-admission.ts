import type { ErrorCode, NodeId } from '@nodosum/kernel'
import type { Admission } from '../core/admission.ts'
import { isDown, type Member } from '../core/member.ts'

/** What a client says about itself before it opens a session. */
export type ClientGreeting = Pick<Member, 'nodeId' | 'bootId' | 'tags'>

export interface ClientRefusal {
  readonly code: ErrorCode
  readonly message: string
}

interface Host {
  readonly membership: { readonly waitsFor: string | null; get(id: string): Member | undefined }
  readonly admit: Admission
  /** Returns the boot id of the process that is connected under this id. */
  connectedAs(nodeId: NodeId): string | undefined
}

/** Returns why a member does not accept a client, or null. A session under a taken id would end the other one. */
export function clientRefusal(
  { nodeId, bootId, tags }: ClientGreeting,
  remoteHost: string,
  { membership, admit, connectedAs }: Host,
): ClientRefusal | null {
  if (membership.waitsFor !== null)
    return { code: 'ERR_NODOSUM_NOT_CONNECTED', message: 'the member is still starting' }
  const isMember = !isDown(membership.get(nodeId)?.state ?? 'left')
  if (isMember || (connectedAs(nodeId) ?? bootId) !== bootId) {
    const message = `node id ${nodeId} is already in use by a live process: give the client a certificate of its own`
    return { code: 'ERR_NODOSUM_NODE_ID_CONFLICT', message }
  }
  const reason = admit({
    ...{ nodeId, bootId, tags: { ...tags }, state: 'alive', applications: [] },
    incarnation: { epoch: 1, counter: 0 },
    addresses: [{ host: remoteHost, udpPort: 0, tcpPort: 0 }],
  })
  if (reason === null) return null
  return {
    code: 'ERR_NODOSUM_JOIN_REFUSED',
    message: `the client ${nodeId} is not admitted: ${reason}`,
  }
}
