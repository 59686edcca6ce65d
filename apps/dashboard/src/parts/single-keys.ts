import { useLayoutEffect, useRef } from 'preact/hooks'

interface SingleKeys {
  /** Single-key shortcuts can be turned off for voice control users. Escape always works. */
  readonly isOn: boolean
  readonly sections: readonly { readonly id: string }[]
  readonly views: readonly { readonly id: string }[]
  readonly onTheme: () => void
  readonly onEscape: () => void
}

/**
 * Keyboard shortcuts: `/` finds a node, digits jump to sections, a view's initial opens it, `t` toggles the
 * theme, `Esc` closes the drawer.
 */
export function useSingleKeys(keys: SingleKeys): void {
  const latest = useRef(keys)
  latest.current = keys
  useLayoutEffect(() => {
    const press = (event: KeyboardEvent): void => {
      const { isOn, sections, views, onTheme, onEscape } = latest.current
      if (event.key === 'Escape') return onEscape()
      const isTyping = (event.target as Element).matches('input, textarea, select')
      if (!isOn || isTyping || event.ctrlKey || event.metaKey || event.altKey) return
      if (event.key === '/') {
        event.preventDefault()
        visibleSearch()?.focus()
      }
      if (event.key === 't') onTheme()
      const target = sections[Number(event.key) - 1] ?? views.find(({ id }) => id[0] === event.key)
      if (target === undefined) return
      const element = document.getElementById(target.id)
      if (element === null) location.hash = target.id
      else element.scrollIntoView()
    }
    addEventListener('keydown', press)
    return () => removeEventListener('keydown', press)
  }, [])
}

function visibleSearch(): HTMLElement | undefined {
  const fields = document.querySelectorAll<HTMLElement>('input[type=search]')
  return [...fields].find((field) => field.offsetParent !== null)
}
