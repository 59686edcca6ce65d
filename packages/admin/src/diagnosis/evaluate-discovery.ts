import { type Finding, passed, problem, warning } from './finding.ts'

/** What a discovery source has said about its lookup. */
interface Found {
  readonly detail: string
  readonly reason: string | null
  readonly mistakes?: readonly string[] | undefined
}

/** @param others the number of peer addresses found */
export function evaluateDiscovery(
  { detail, reason, mistakes = [] }: Found,
  others: number,
): Finding {
  const wrong = mistakes.length === 0 ? '' : `; ignored: ${mistakes.join('; ')}`
  if (reason !== null && reason !== 'empty' && reason !== 'notConfigured') {
    const remedy = 'fix the discovery option or its source'
    return problem('discovery', 'nothing discovered', detail + wrong, remedy)
  }
  if (wrong !== '') return warning('discovery', detail + wrong, 'fix these entries')
  return passed('discovery', others > 0 ? detail : `${detail}; no other node is listed`)
}
