/** The files in which the processes of one machine record what they did, a line of JSON per entry. */
import { randomUUID } from 'node:crypto'
import { appendFileSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Lease } from 'nodosum'

/** An interval in which a lease's signal had not aborted, on the clock of `nowMs`. */
export interface Holding {
  readonly name: string
  readonly token: number
  readonly startMs: number
  readonly endMs: number
}

/** The machine's monotonic clock, which all processes share. */
export function nowMs(): number {
  return Number(process.hrtime.bigint()) / 1e6
}

/** Returns a function that appends an entry. It is synchronous, so that the entry survives a kill. */
export function openJournal<Entry>(directory: string): (entry: Entry) => void {
  const file = join(directory, `${randomUUID()}.journal`)
  return (entry) => appendFileSync(file, `${JSON.stringify(entry)}\n`)
}

export function readJournals<Entry>(directory: string): Entry[] {
  return readdirSync(directory)
    .filter((file) => file.endsWith('.journal'))
    .flatMap((file) => readFileSync(join(directory, file), 'utf8').split('\n').slice(0, -1))
    .map((line) => JSON.parse(line) as Entry)
}

/** Records a holding again and again with a later end, until its signal aborts. */
export async function sampleHolding(
  name: string,
  { token, signal }: Pick<Lease, 'token' | 'signal'>,
  intervalMs: number,
  record: (entry: { readonly holding: Holding }) => void,
): Promise<void> {
  const startMs = nowMs()
  // The clock is read before the signal, so a pause in between cannot lengthen the interval.
  for (let endMs = startMs; !signal.aborted; endMs = nowMs()) {
    record({ holding: { name, token, startMs, endMs } })
    await sleep(intervalMs)
  }
}

/** Returns the last sample of each holding, in the order of their starts. */
export function holdingsOf(entries: readonly { readonly holding?: Holding }[]): Holding[] {
  const samples = entries.flatMap(({ holding }) => holding ?? [])
  const latest = new Map(samples.map((one) => [`${one.token} ${one.startMs}`, one]))
  return [...latest.values()].sort((a, b) => a.startMs - b.startMs)
}
