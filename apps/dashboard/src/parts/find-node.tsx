import type { ClusterReport } from '@nodosum/admin'
import { useState } from 'preact/hooks'
import { processOf } from '../cluster/members.ts'
import { byName } from '../format/names.ts'
import { openNode } from './node-hash.ts'

/** A search field that opens a node by a part of its name or its process, as the page shows them. */
export function FindNode({ report, id }: { report: ClusterReport; id: string }) {
  const [typed, setTyped] = useState('')
  const names = Object.keys(report.nodes).sort(byName)
  const open = (event: Event): void => {
    event.preventDefault()
    const part = typed.trim().toLowerCase()
    if (part === '') return
    // A long name is shown with a gap.
    const matches = (text: string): boolean =>
      part.split('…').every((piece) => text.toLowerCase().includes(piece))
    const matching = names.filter(matches)
    const onHost = names.find((one) => matches(processOf(report.nodes[one])))
    const name = matching.find((one) => one.toLowerCase() === part) ?? matching[0] ?? onHost
    setTyped('')
    // The panel says so if there is no such node.
    openNode(name ?? typed.trim())
  }
  return (
    <form class="find-node" onSubmit={open}>
      <input
        type="search"
        list={`${id}-names`}
        aria-label="Find a node"
        placeholder="Find a node  /"
        autocomplete="off"
        spellcheck={false}
        value={typed}
        onInput={({ currentTarget: { value } }) => setTyped(value)}
      />
      <datalist id={`${id}-names`}>
        {names.map((name) => (
          <option key={name} value={name} label={processOf(report.nodes[name])} />
        ))}
      </datalist>
    </form>
  )
}
