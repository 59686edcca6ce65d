import { isDeepStrictEqual } from 'node:util'
import type { ClusterName } from '@nodosum/kernel'
import { isPlainObject } from '@nodosum/kernel/internal'
import { decodeText, readSmallFile } from '@nodosum/kernel/node/internal'
import { parseJson } from '../core/parse-json.ts'
import {
  isAmbiguousSerialNumber,
  parseRevokedUri,
  parseSerialNumber,
} from '../core/revoked-names.ts'
import { nodeNamedBy, parseSpiffeId } from '../core/spiffe-id.ts'
import { type RevokedConfig, type RevokedEntries, revokedEntries } from '../options/revoked.ts'
import { revocationListBytesMax } from './revocation-list.ts'

/** Maximum number of warnings per list. */
const warningsMax = 8

/** Manually revoked serial numbers, node ids and URIs. */
export interface DenyList {
  /** The name of the revocation source, as shown in errors and logs. */
  readonly by: string
  readonly serialNumbers: ReadonlySet<string>
  readonly nodeIds: ReadonlySet<string>
  readonly uris: ReadonlySet<string>
  /** Describes valid entries that may not match the intended certificate. */
  readonly warnings: readonly string[]
}

export function toDenyList(
  by: string,
  entries: RevokedEntries,
  cluster: ClusterName,
  canNamePeer: (uri: string) => boolean,
): DenyList {
  const { serialNumbers = [], nodeIds = [] } = entries
  const uris = (entries.uris ?? []).map((uri) => parseRevokedUri(uri) ?? uri)
  const warnings = serialNumbers
    .filter(isAmbiguousSerialNumber)
    .map(
      (text) =>
        `the serial number ${text} is read as hexadecimal; write 0x${text}, or 0x${Number(text).toString(16)} if it is decimal`,
    )
  const named: string[] = []
  for (const uri of uris) {
    const id = parseSpiffeId(uri)
    const node = id && nodeNamedBy(id)
    if (node?.cluster === cluster) named.push(node.nodeId)
    else if (node !== undefined || !canNamePeer(uri)) {
      warnings.push(`${uri} cannot name a node of this cluster, only an admin client`)
    }
  }
  return {
    by,
    serialNumbers: new Set(serialNumbers.flatMap(parseSerialNumber)),
    nodeIds: new Set([...nodeIds, ...named]),
    uris: new Set(uris),
    warnings: warnings.slice(0, warningsMax).map((warning) => `${by}: ${warning}`),
  }
}

/**
 * Reads `revoked.file`. The file of `NODOSUM_REVOKED_FILE` may also hold CRL options, which apply only at start-up.
 * `unapplied` names those that differ from the options in effect.
 */
export async function readRevokedFile(
  file: string,
  options: RevokedConfig,
): Promise<{ readonly entries: RevokedEntries; readonly unapplied: readonly string[] }> {
  const { text, problem } = decodeText(await readSmallFile(file, revocationListBytesMax))
  if (problem !== null) throw new Error(problem)
  const content = parseJson(text)
  if (!isPlainObject(content)) throw new Error('it is not a valid JSON object')
  const { $schema: _, crl, crlEveryMs, crlRequired, ...entries } = content
  const unapplied = Object.entries({ crl, crlEveryMs, crlRequired })
    .filter(
      ([key, value]) => value !== undefined && !isDeepStrictEqual(value, Reflect.get(options, key)),
    )
    .map(([key]) => key)
  return { entries: revokedEntries.parse(entries), unapplied }
}
