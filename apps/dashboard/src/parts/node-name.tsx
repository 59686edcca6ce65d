import type { MemberState } from '@nodosum/admin/internal'
import { splitAtNames } from '../format/names.ts'
import { zoned } from '../format/times.ts'
import { nodeHash } from './node-hash.ts'
import { Cross, StateMark } from './state-mark.tsx'

/** A generated name has 17 characters. */
const unbrokenMax = 18

/** A name that stays on one line, unless it could be too long for a phone. */
export function Name({ name }: { name: string }) {
  return <span class={name.length > unbrokenMax ? 'long-name' : 'nowrap'}>{name}</span>
}

/** A node name with its state icon. Failed nodes get a solid background, visible without colour. */
export function NodeName({ name, state, isLink = true }: NodeNameProps) {
  const plain = <Name name={name} />
  const text = isLink ? <a href={nodeHash(name)}>{plain}</a> : plain
  if (state === 'failed') {
    return (
      <b class="failed-block">
        <Cross />
        {text}
      </b>
    )
  }
  return (
    <span class="nowrap">
      <StateMark state={state} />
      <b class={state === 'suspect' ? 'doubt' : undefined}>{text}</b>
    </span>
  )
}

interface NodeNameProps {
  readonly name: string
  readonly state: MemberState
  readonly isLink?: boolean
}

/** Renders a text with times in the page's zone, and no line break inside a node name or before a unit. */
export function Sentence({ text, names }: { text: string; names: readonly string[] }) {
  const tied = zoned(text).replace(
    /(\d) (?=(?:ms|s|min|h|days?|%|kB|MB|GB|nodes?|\/s)(?![\w]))/g,
    '$1\u00a0',
  )
  return splitAtNames(tied, names).map((piece, index) =>
    piece.isName ? <Name key={index} name={piece.text} /> : piece.text,
  )
}
