import type { NodeRow } from './cluster-report.ts'

/** Skips a name that ends a quoted command, or that is already followed by its host. */
const namesInText = /\bnode-[0-9a-f]{12}(?![\w"-]| (?:\(\w+\) )?on | \([^()]*, pid )/g

/** Whether a node chose its name at random, so that the name does not lead to its pod or machine. */
export function isGeneratedName(name: string): boolean {
  return /^node-[0-9a-f]{12}$/.test(name)
}

/** Returns `(web-1, pid 7) `, to follow a generated name. Empty for other names and unknown processes. */
export function processPrefix(name: string, place: NodeRow['process']): string {
  return place && isGeneratedName(name) ? `(${place.host}, pid ${place.pid}) ` : ''
}

/** Adds the host name and process id to the first mention of each generated name. */
export function withProcesses(
  text: string,
  find: (name: string) => Pick<NodeRow, 'process'> | undefined,
): string {
  return text.replace(namesInText, (name: string, at: number) =>
    text.indexOf(name) === at
      ? `${name} ${processPrefix(name, find(name)?.process)}`.trimEnd()
      : name,
  )
}
