import { methodTitle } from './cluster-methods.ts'
import type { VerdictRule } from './verdict-rule.ts'

export const slowMethod: VerdictRule = {
  name: 'a method is far slower on one node than on its peers',
  find: ({ slowMethods = [] }) =>
    slowMethods.map(({ node, sinceMs, medianMs, peersMs, application, method }) => {
      const name = methodTitle({ application, method })
      const times = `about ${roughly(medianMs)} for ${name}, and its peers about ${roughly(peersMs)}`
      const target = `#methods?application=${encodeURIComponent(application)}&method=${method ?? ''}`
      const text = `Compare the version, the dependencies and the load of ${node} with its peers', or drain it.`
      return {
        node,
        title: `${name} is slow on ${node}`,
        happened: `takes ${times}`,
        next: [{ text, target }],
        problem: {
          id: `slow ${name}`,
          check: 'methods',
          title: `${name} is slow on ${node}`,
          detail: `${node} takes ${times}.`,
          sinceMs,
          evidence: target,
          shared: {
            title: `are slow for ${name}`,
            detail: `They take far longer than their peers, which need about ${roughly(peersMs)}.`,
            remedy: "Compare their version, their dependencies and their load with their peers'.",
          },
        },
      }
    }),
}

function roughly(ms: number): string {
  const rounded = (value: number): number => Number(value.toPrecision(2))
  return ms < 1_000 ? `${rounded(ms)} ms` : `${rounded(ms / 1_000)} s`
}
