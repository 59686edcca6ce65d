// Watches the nodes of a new version. If one of them fails or restarts, or if the calls of any method fail
// more often than on the other nodes, it drains them and runs the rollback command.
//
//   node canary.mjs --tag version=2 --url http://127.0.0.1:6970 --token-file operate.token -- COMMAND
//
// Exit codes: 0 the new version passed, 1 rolled back, 2 error (see the last line of output).
//
// Copy and adapt this script. It needs only Node.js and the admin port of any other node.
// `nodosum canary` does the same from the CLI.
import { spawnSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { setTimeout as pass } from 'node:timers/promises'
import { parseArgs } from 'node:util'

const pollIntervalMs = 2_000
/** Longer than a node's drain deadline, which is 30 s by default. */
const drainMsMax = 60_000
/** Extra polls for a last one that is incomplete or has too few calls. */
const extraPollsMax = 10
/** Callers try a method that failed on the canary only every few seconds, so less time may show nothing. */
const probesMs = 10_000

const settings = readSettings()
/** The counters of each process at the first and the latest poll, by group. */
const groups = { canary: new Map(), others: new Map() }
/** The process start time of each canary node. */
const starts = new Map()
const id = randomUUID()

try {
  process.exitCode = await watch()
} catch (error) {
  console.error(error.cause?.message ?? error.message)
  process.exitCode = 2
}

async function watch() {
  const endsAt = performance.now() + settings.minutes * 60_000
  const probedAt = performance.now() + (settings.minutes > 0 ? probesMs : 0)
  // A wrong URL or token fails here. Later polls tolerate an unreachable admin port.
  let latest = await poll()
  for (let extraPolls = 0; ;) {
    const { lost = [], failures = [], doubts = [], gaps, notes = [], isOpen } = latest
    const canary = sumOf(groups.canary)
    const others = sumOf(groups.others)
    const names = [...starts.keys()].join(', ') || 'no canary yet'
    console.log(`${names}: ${textOf(canary)}; others: ${textOf(others)}`)
    const hasEnough = canary.calls >= Math.max(1, settings.calls)
    const isWorse = hasEnough && canary.share > others.share + settings.errors
    for (const failure of failures) console.log(printable(failure))
    if (lost.length > 0 || failures.length > 0 || isWorse) return await rollBack(lost)
    const isComplete = gaps.length === 0 && (hasEnough || starts.size === 0)
    const isOver = performance.now() > Math.max(endsAt, isOpen ? probedAt : 0)
    if (isOver && (isComplete || ++extraPolls > extraPollsMax)) {
      for (const note of notes) console.error(printable(note))
      const reasons = [...gaps, ...doubts]
      if (!hasEnough) reasons.push(`${canary.calls} calls are too few to evaluate the canary`)
      if (reasons.length === 0) return 0
      throw new Error(printable(reasons.join('; ')))
    }
    await pass(pollIntervalMs)
    latest = await poll().catch((error) => {
      const gap = `cannot read stats: ${error.message}`
      console.error(gap)
      return { gaps: [gap] }
    })
  }
}

async function poll() {
  const {
    failures = [],
    doubts = [],
    silent = [],
    untested = [],
    unobserved,
  } = await compareCalls()
  const { lost, absent } = await pollHandlers()
  const gaps = [...new Set([...silent, ...absent])].map((name) => `${name} is not serving`)
  const notes = [
    ...untested.map((name) => `not tested: ${name} was called only on other nodes`),
    ...unobserved.map((node) => `warning: only handler errors count for the calls of ${node}`),
  ]
  return { lost, failures, doubts, gaps, notes, isOpen: doubts.length + untested.length > 0 }
}

/** Fetches the comparison by method of what callers see. */
async function compareCalls() {
  const { tag, errors, calls } = settings
  const query = new URLSearchParams({ id, tag: tag.name, value: tag.value, errors, calls })
  return await ask('GET', `api/v1/canary?${query}`)
}

/** Polls the counters of all nodes. @returns the canary nodes that crashed, and those that are not serving */
async function pollHandlers() {
  const members = Object.entries(await ask('GET', 'api/v1/members'))
  const lost = members.filter(([name, { state, startedAtMs }]) => {
    const start = starts.get(name)
    return start !== undefined && (state === 'failed' || (startedAtMs ?? start) !== start)
  })
  const present = members.filter(([, { state, isAnswering }]) => state === 'alive' && isAnswering)
  const isCanary = (tags) => tags[settings.tag.name] === settings.tag.value
  const serving = new Set()
  const reads = present.map(async ([name, { tags, startedAtMs }]) => {
    const path = `api/v1/applications?node=${encodeURIComponent(name)}`
    const applications = Object.values(await ask('GET', path))
    const sum = (counter) => applications.reduce((total, one) => total + one[counter], 0)
    const last = { calls: sum('received'), errors: sum('handlerErrors') }
    if (isCanary(tags)) serving.add(name)
    if (isCanary(tags) && !starts.has(name)) starts.set(name, startedAtMs)
    const group = isCanary(tags) ? groups.canary : groups.others
    const run = `${name} ${startedAtMs}`
    group.set(run, { first: group.get(run)?.first ?? last, last })
  })
  // A node that is exiting does not respond. The next poll shows its state.
  await Promise.allSettled(reads)
  const tagged = members.filter(([, { tags, state }]) => isCanary(tags) && state !== 'left')
  const expected = [...starts.keys(), ...tagged.map(([name]) => name)]
  return { lost: lost.map(([name]) => name), absent: expected.filter((name) => !serving.has(name)) }
}

async function rollBack(lost) {
  const reason = lost.length > 0 ? `${lost} failed or restarted` : 'its error rate is too high'
  console.log(`Rolling back: ${reason}`)
  // Roll back even if draining fails.
  await Promise.all([...starts.keys()].filter((name) => !lost.includes(name)).map(drain))
  const [program, ...words] = settings.command
  const { status, error } = spawnSync(program, words, { stdio: 'inherit' })
  if (status === 0) return 1
  throw new Error(`${settings.command.join(' ')} failed: ${error?.message ?? status}`)
}

/** Drains a node. Its process keeps running until the rollback command stops it. */
async function drain(name) {
  const path = `api/v1/members/${encodeURIComponent(name)}`
  const endsAt = performance.now() + drainMsMax
  try {
    await ask('POST', `${path}/drain`)
    while (performance.now() < endsAt) {
      const { state, drain: progress } = await ask('GET', path)
      if (progress?.isOver || state === 'left' || state === 'failed') break
      await pass(500)
    }
  } catch (error) {
    console.error(`cannot drain ${name}: ${error.message}`)
  }
}

async function ask(method, path) {
  const headers = settings.token === null ? {} : { Authorization: `Bearer ${settings.token}` }
  const signal = AbortSignal.timeout(10_000)
  const answer = await fetch(new URL(path, settings.url), { method, headers, signal })
  if (answer.ok) return await answer.json()
  throw new Error(`${settings.url} returned ${answer.status} for ${method} ${path}`)
}

function printable(text) {
  return text.replaceAll(/\p{Cc}/gu, ' ')
}

function sumOf(group) {
  const sum = (counter) =>
    [...group.values()].reduce((all, { first, last }) => all + last[counter] - first[counter], 0)
  const [calls, errors] = [sum('calls'), sum('errors')]
  return { calls, errors, share: calls === 0 ? 0 : errors / calls }
}

function textOf({ calls, errors, share }) {
  return `${errors} of ${calls} handlers threw (${(100 * share).toFixed(1)} %)`
}

function readSettings() {
  try {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: {
        tag: { type: 'string', default: '' },
        url: { type: 'string', default: 'http://127.0.0.1:6970' },
        'token-file': { type: 'string' },
        errors: { type: 'string', default: '0.05' },
        calls: { type: 'string', default: '100' },
        minutes: { type: 'string', default: '30' },
      },
    })
    const [, name, value] = /^([^=]+)=(.*)$/.exec(values.tag) ?? []
    if (name === undefined)
      throw new Error('--tag requires the tag of the new version, such as version=2')
    if (positionals.length === 0) throw new Error('missing rollback command after --')
    const number = (option) => {
      const read = Number(values[option])
      if (values[option] !== '' && read >= 0) return read
      throw new Error(`--${option} must be a non-negative number, not ${values[option]}`)
    }
    const file = values['token-file']
    return {
      tag: { name, value },
      url: new URL(values.url),
      token: file === undefined ? null : readFileSync(file, 'utf8').trim(),
      errors: number('errors'),
      calls: number('calls'),
      minutes: number('minutes'),
      command: positionals,
    }
  } catch (error) {
    console.error(error.message)
    process.exit(2)
  }
}
