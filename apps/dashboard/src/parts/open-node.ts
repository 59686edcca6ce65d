import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { onNavigation } from '../live/navigation.ts'
import { nodeHash, nodeOfHash } from './node-hash.ts'

/**
 * The node shown in the drawer. It is kept in the URL so that the view can be shared, and so that Back
 * closes it. Closing the drawer returns focus to the element that opened it.
 *
 * @param closedHash the URL fragment to restore on closing
 */
export function useOpenNode(closedHash: string): [string | null, () => void] {
  const [name, setName] = useState(() => nodeOfHash(location.hash))
  const opener = useRef<Element | null>(null)
  useLayoutEffect(
    () =>
      onNavigation((hash) => {
        const next = nodeOfHash(hash)
        const focused = document.activeElement
        const isInDrawer = focused?.closest('dialog') != null
        if (next !== null && !isInDrawer) opener.current = focused
        if (next === null && name !== null && isInDrawer) giveFocusBack(opener.current, name)
        setName(next)
      }),
    [name],
  )
  const close = (): void => {
    if (name === null) return
    history.replaceState(null, '', `${location.pathname}${location.search}${closedHash}`)
    giveFocusBack(opener.current, name)
    setName(null)
  }
  return [name, close]
}

function giveFocusBack(opener: Element | null, name: string): void {
  const isUsable = opener instanceof HTMLElement && opener !== document.body && opener.isConnected
  // A clicked row cannot take focus, so focus the link inside it.
  const target = isUsable
    ? opener
    : document.querySelector<HTMLElement>(`td a[href="${CSS.escape(nodeHash(name))}"]`)
  target?.focus({ preventScroll: true })
}
