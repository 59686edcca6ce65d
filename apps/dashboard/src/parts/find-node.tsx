import type { ClusterReport } from '@nodosum/admin'
import { useState } from 'preact/hooks'
import { processOf } from '../cluster/members.ts'
import { byName } from '../format/names.ts'
import { openNode } from './node-hash.ts'

/** A search field that opens a node by full or partial name, or by host name. */
export function FindNode({ report, id }: { report: ClusterReport; id: string }) {
  const [typed, setTyped] = useState('')
  const names = Object.keys(report.nodes).sort(byName)
  const open = (event: Event): void => {
    event.preventDefault()
    const part = typed.trim().toLowerCase()
    const matching = names.filter((name) => name.toLowerCase().includes(part))
    const onHost = names.find((one) =>
      report.nodes[one]?.process?.host.toLowerCase().includes(part),
    )
    const name = matching.find((one) => one.toLowerCase() === part) ?? matching[0] ?? onHost
    if (part === '' || name === undefined) return
    setTyped('')
    openNode(name)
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
