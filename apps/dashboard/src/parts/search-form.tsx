import { navigate } from '../live/navigation.ts'
import { FilterInput, type FilterInputProps } from './filter-input.tsx'

interface SearchFormProps extends FilterInputProps {
  readonly label: string
  /** Repeats the search. */
  readonly onFind?: () => void
}

export function SearchForm({ label, value, hashOf, onFind }: SearchFormProps) {
  const submit = (event: Event): void => {
    event.preventDefault()
    navigate(hashOf(value))
    onFind?.()
  }
  return (
    <form class="search-form" onSubmit={submit}>
      <FilterInput aria-label={label} placeholder={label} {...{ value, hashOf }} />
      <button type="submit" class="button">
        Find
      </button>
    </form>
  )
}
