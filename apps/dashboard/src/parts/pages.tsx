import { useState } from 'preact/hooks'

/** Pages through a list by its cursors. */
export function usePages() {
  const [cursors, setCursors] = useState<readonly string[]>([])
  const buttons = (next: string | null) => (
    <>
      {cursors.length > 0 && (
        <button type="button" class="button" onClick={() => setCursors(cursors.slice(0, -1))}>
          Previous page
        </button>
      )}
      {next !== null && (
        <button type="button" class="button" onClick={() => setCursors([...cursors, next])}>
          Next page
        </button>
      )}
    </>
  )
  return { after: cursors.at(-1), buttons }
}
