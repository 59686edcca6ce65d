import { escapeControls } from '@nodosum/kernel/internal'
import { useState } from 'preact/hooks'
import { navigate } from '../live/navigation.ts'
import { realText } from './visible-text.ts'

export interface FilterInputProps {
  /** The applied text, from the URL. */
  readonly value: string
  /** Returns the URL fragment that applies a text. */
  readonly hashOf: (text: string) => string
}

interface Looks {
  readonly placeholder: string
  readonly 'aria-label'?: string
  readonly class?: string
  readonly maxLength?: number
}

/** A field that applies each keystroke, without the spaces around the text. */
export function FilterInput({ value, hashOf, ...looks }: FilterInputProps & Looks) {
  // The spaces stay while the user types, because another word may follow.
  const [typed, setTyped] = useState(value)
  return (
    <input
      {...looks}
      autocomplete="off"
      autocapitalize="off"
      spellcheck={false}
      value={escapeControls(realText(typed.trim()) === value ? typed : value)}
      onInput={({ currentTarget: input }) => {
        setTyped(input.value)
        navigate(hashOf(realText(input.value.trim())), input)
      }}
      onBlur={() => setTyped(value)}
    />
  )
}
