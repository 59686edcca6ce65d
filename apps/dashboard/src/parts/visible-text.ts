import { escapeControls } from '@nodosum/kernel/internal'
import { h, type VNode } from 'preact'

const readAttributes = ['title', 'aria-label', 'placeholder', 'label']

/**
 * Preact's `vnode` hook. It escapes control characters in all that the page shows, so a component can render
 * any text. Props, links and values keep the real text.
 */
export function showControls(vnode: VNode): void {
  const node: { type: unknown; props: unknown } = vnode
  // Preact gives a text a node of its own, whose props are the text.
  if (typeof node.props === 'string') node.props = escapeControls(node.props)
  if (typeof node.type !== 'string') return
  const props = node.props as Record<string, unknown>
  for (const name of readAttributes)
    if (typeof props[name] === 'string') props[name] = escapeControls(props[name])
  // The line breaks of indented JSON are the page's own.
  if (node.type === 'pre' && typeof props.children === 'string')
    props.children = props.children
      .split('\n')
      .flatMap((line, index) => (index === 0 ? line : [h('br', null), line]))
}

/** Whether the operator typed a name as the page shows it, or pasted the real one. */
export function isTyped(name: string, typed: string): boolean {
  return escapeControls(typed).trim() === escapeControls(name).trim()
}

/** Reads a name that was copied from the page. `\n` and `\t` stay, because of names such as `CORP\tom`. */
export function realText(typed: string): string {
  return typed.replaceAll(/\\u([\da-f]{4})/g, (shown, code: string) => {
    const character = String.fromCharCode(Number.parseInt(code, 16))
    return escapeControls(character) === shown ? character : shown
  })
}
