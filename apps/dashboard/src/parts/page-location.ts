import { useLayoutEffect, useState } from 'preact/hooks'
import { onNavigation } from '../live/navigation.ts'
import { nodeOfHash } from './node-hash.ts'

/** The section or view in the URL fragment. Opening a node's drawer leaves it unchanged. */
export function usePageLocation(): { hash: string; id: string; query: URLSearchParams } {
  const [hash, setHash] = useState(location.hash)
  useLayoutEffect(() => {
    const read = (next: string): void => {
      if (nodeOfHash(next) === null) setHash(next)
    }
    read(location.hash)
    return onNavigation(read)
  }, [])
  const [id = '', search] = hash.slice(1).split('?')
  return { hash, id, query: new URLSearchParams(search) }
}
