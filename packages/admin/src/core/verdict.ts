import type { Advice, Verdict, VerdictProblem } from './cluster-report.ts'
import { pluralize } from './format.ts'
import { listProblems } from './problem-list.ts'
import { processPrefix, withProcesses } from './process-names.ts'
import type { Evidence, Finding } from './verdict-rule.ts'
import { verdictRules } from './verdict-rules.ts'

const happenedMax = 6
const nextMax = 6
const canWaitMax = 5
const problemsMax = 100

/** Summarizes the state of the cluster for an operator. */
export function verdictOf(evidence: Evidence): Verdict {
  const found = verdictRules
    .flatMap((rule) => rule.find(evidence))
    .map((finding) => nameProcesses(finding, evidence))
  // The lists are truncated, and must keep the problem and the remedy of the headline.
  const headline = found.find(({ title }) => title !== undefined)
  const findings =
    headline === undefined ? found : [headline, ...found.filter((one) => one !== headline)]
  const reported = findings.filter(({ happened }) => happened !== undefined)
  const trouble = reported.filter(({ isOver }) => isOver !== true)
  const present = Object.entries(evidence.nodes).filter(([, { state }]) => state !== 'left')
  const unhealthy = new Set(trouble.flatMap(({ node }) => node ?? []))
  // A node that failed long ago is no longer reported, but it is not healthy either.
  const counted = present.filter(([node, { state }]) => state !== 'failed' || unhealthy.has(node))
  const others = counted.filter(([node]) => !unhealthy.has(node))
  // Unknown health does not raise the level: a node that has just joined may miss a poll.
  const unknown = others.filter(([node]) => evidence.silent.includes(node)).length
  const healthy = others.length - unknown
  const isAlone = present.length === 1
  const problems = listProblems(findings, evidence.nodes)
  const title = titleOf({ nodes: counted.length, healthy, unknown }, trouble, evidence.by)
  const isAboutNodes = findings.every(
    ({ problem, node }) => problem === undefined || node !== undefined,
  )
  return {
    level: trouble.length > 0 ? 'trouble' : isAlone ? 'alone' : 'well',
    title,
    happened: reported
      .slice(0, happenedMax)
      .map(({ node, happened }) => ({ node: node ?? null, text: `${happened}.` })),
    impact: firstOf(trouble, 'impact'),
    why: firstOf(trouble, 'why'),
    next:
      isAlone && trouble.length === 0 ? [startAnotherAdvice] : advice(findings, 'next', nextMax),
    canWait: advice(findings, 'canWait', canWaitMax),
    // Minor problems get a row, but change neither the level nor the headline.
    headline: isAboutNodes || trouble.length === 0 ? title : headlineOf(problems),
    problems: problems.slice(0, problemsMax),
    notes: notesOf(findings.filter(({ problem }) => problem === undefined)),
  }
}

function headlineOf(problems: readonly VerdictProblem[]): string {
  const [worst] = problems
  if (worst !== undefined && problems.length === 1) return worst.title
  return `${pluralize(problems.length, 'problem')} need attention`
}

function notesOf(findings: readonly Finding[]): Verdict['notes'] {
  const past = findings.filter(({ happened, isOver }) => happened !== undefined && isOver === true)
  return [
    ...past
      .slice(0, happenedMax)
      .map(({ node = null, happened }) => ({ node, text: `${happened}.`, target: null })),
    ...advice(findings, 'canWait', canWaitMax).map(({ text, target }) => ({
      node: null,
      text,
      target: target ?? '#links',
    })),
  ]
}

function nameProcesses(finding: Finding, { nodes }: Evidence): Finding {
  const { node, happened, next, canWait } = finding
  const explain = (text: string): string => withProcesses(text, (name) => nodes[name])
  const prefix = node === undefined ? '' : processPrefix(node, nodes[node]?.process)
  return {
    ...finding,
    ...(happened !== undefined && { happened: prefix + explain(happened) }),
    ...(next && { next: next.map((one) => ({ ...one, text: explain(one.text) })) }),
    ...(canWait && { canWait: { ...canWait, text: explain(canWait.text) } }),
  }
}

const startAnotherAdvice: Advice = {
  text: 'Start a second instance with the same cluster name, seeds and gossip key. If one is already running, allow UDP and TCP between the two.',
  target: null,
}

/** The status summary of a node that has not joined yet. */
export function startingVerdict(nodeId: string, waitsFor: string): Verdict {
  const title = `${nodeId} is starting`
  const text = `Waiting to join: ${waitsFor}.`
  return {
    level: 'starting',
    title,
    happened: [{ node: null, text }],
    impact: null,
    why: null,
    next: [],
    canWait: [],
    headline: title,
    problems: [],
    notes: [{ node: null, text, target: null }],
  }
}

function titleOf(
  { nodes, healthy, unknown }: Readonly<Record<'nodes' | 'healthy' | 'unknown', number>>,
  trouble: readonly Finding[],
  by: string,
): string {
  if (nodes === 1 && trouble.length === 0) return `${by} is the only node`
  if (trouble.length === 0 && unknown === 0) return `All ${nodes} nodes are healthy`
  const title = trouble[0]?.title
  if (title !== undefined) {
    return trouble.length === 1
      ? title
      : `${title}, and ${pluralize(trouble.length - 1, 'more problem')}`
  }
  if (trouble.length > 0 && healthy + unknown === nodes)
    return `${pluralize(trouble.length, 'problem')} need${trouble.length === 1 ? 's' : ''} attention`
  if (unknown === 0) return `${healthy} of ${nodes} nodes are healthy`
  const verb = (count: number): string => (count === 1 ? 'is' : 'are')
  return `${healthy} of ${nodes} nodes ${verb(healthy)} healthy, ${unknown} ${verb(unknown)} unknown`
}

function firstOf(findings: readonly Finding[], field: 'impact' | 'why'): string | null {
  return findings.find((finding) => finding[field] !== undefined)?.[field] ?? null
}

function advice(
  findings: readonly Finding[],
  field: 'next' | 'canWait',
  max: number,
): readonly Advice[] {
  const given = findings.flatMap((finding) => finding[field] ?? [])
  // Deduplicate: nodes with the same problem share a runbook.
  const all = given.filter(
    ({ text }, index) => given.findIndex((other) => other.text === text) === index,
  )
  const left = all.length - max
  const more = { text: `and ${left} more`, target: null }
  return left > 0 ? [...all.slice(0, max), more] : all
}
