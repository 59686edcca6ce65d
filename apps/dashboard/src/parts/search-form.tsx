import { useLayoutEffect, useState } from 'preact/hooks'

interface SearchFormProps {
  readonly label: string
  /** The current search, from the URL. */
  readonly value: string
  readonly onSearch: (text: string) => void
}

export function SearchForm({ label, value, onSearch }: SearchFormProps) {
  const [typed, setTyped] = useState(value)
  useLayoutEffect(() => setTyped(value), [value])
  const submit = (event: Event): void => {
    event.preventDefault()
    onSearch(typed.trim() === '' ? '' : typed)
  }
  return (
    <form class="search-form" onSubmit={submit}>
      <input
        aria-label={label}
        placeholder={label}
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        value={typed}
        onInput={({ currentTarget }) => setTyped(currentTarget.value)}
      />
      <button type="submit" class="button">
        Find
      </button>
    </form>
  )
}
