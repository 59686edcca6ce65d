import { readFileSync, writeFileSync } from 'node:fs'
import { Session } from 'node:inspector/promises'

interface CallFrame {
  readonly functionName: string
  readonly url: string
  readonly lineNumber: number
}

interface CpuProfile {
  readonly nodes: readonly { readonly id: number; readonly callFrame: CallFrame }[]
  readonly samples: readonly number[]
  readonly timeDeltas: readonly number[]
}

const inspector = new Session()

/** Starts a CPU profile of this thread. */
export async function startProfile(): Promise<void> {
  inspector.connect()
  await inspector.post('Profiler.enable')
  await inspector.post('Profiler.setSamplingInterval', { interval: 200 })
  await inspector.post('Profiler.start')
}

export async function saveProfile(file: string): Promise<void> {
  const { profile } = await inspector.post('Profiler.stop')
  inspector.disconnect()
  writeFileSync(file, JSON.stringify(profile))
}

/** Lists the functions with the most self time, one per line, with their share of the busy time. */
export function topFunctions(file: string, count: number): string {
  const profile = JSON.parse(readFileSync(file, 'utf8')) as CpuProfile
  const names = new Map(profile.nodes.map(({ id, callFrame }) => [id, nameOf(callFrame)]))
  const selfUs = new Map<string, number>()
  for (const [index, id] of profile.samples.entries()) {
    const name = names.get(id) ?? '?'
    selfUs.set(name, (selfUs.get(name) ?? 0) + (profile.timeDeltas[index] ?? 0))
  }
  const idleUs = selfUs.get('(idle)') ?? 0
  selfUs.delete('(idle)')
  // Starting the profiler can take as long as the round.
  for (const name of selfUs.keys()) if (name.includes('node:inspector')) selfUs.delete(name)
  const busyUs = [...selfUs.values()].reduce((sum, us) => sum + us, 0)
  const seconds = (us: number): string => (us / 1e6).toFixed(2)
  return [
    `${file}: busy for ${seconds(busyUs)} s, idle for ${seconds(idleUs)} s`,
    ...[...selfUs]
      .sort(([, a], [, b]) => b - a)
      .slice(0, count)
      .map(([name, us]) => `${((100 * us) / busyUs).toFixed(1).padStart(5)} %  ${name}`),
  ].join('\n')
}

function nameOf({ functionName, url, lineNumber }: CallFrame): string {
  if (url === '') return functionName
  const file = url.replace(/^.*\/(node_modules|packages|benchmarks)\//, '')
  return `${functionName || '(anonymous)'} ${file}:${lineNumber + 1}`
}
