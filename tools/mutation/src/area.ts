import { readdirSync } from 'node:fs'
import { join } from 'node:path'

export const root: string = join(import.meta.dirname, '../../..')

/** Paths or glob patterns, relative to the repository. */
export interface Area {
  readonly sources: readonly string[]
  readonly tests: readonly string[]
}

export type Areas = Readonly<Record<string, Area>>

/** Merges the `areas` that the files in areas/ export. */
export async function loadAreas(): Promise<Areas> {
  const files = readdirSync(join(import.meta.dirname, 'areas'))
  const modules: { areas: Areas }[] = await Promise.all(
    files.map((file) => import(`./areas/${file}`)),
  )
  return Object.fromEntries(modules.flatMap(({ areas }) => Object.entries(areas)))
}
