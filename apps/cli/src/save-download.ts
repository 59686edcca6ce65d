import { createWriteStream } from 'node:fs'
import { basename } from 'node:path'
import { pipeline } from 'node:stream/promises'
import type { Download } from './admin-client.ts'
import { Failure } from './failure.ts'

/**
 * Saves a download with mode 0600, because it may contain sensitive application data.
 *
 * @param named default: the name from the response plus a timestamp, so that no file is overwritten
 * @returns the path
 */
export async function saveDownload(answer: Download, named: string | undefined): Promise<string> {
  const file = named ?? datedName(answer)
  try {
    await pipeline(answer, createWriteStream(file, { mode: 0o600 }))
  } catch (error) {
    throw new Failure('failed', `${file} is missing or incomplete: ${(error as Error).message}`)
  }
  return file
}

/** Returns a timestamped file name, such as `shop-1.2026-12-20T14-05-09.cpuprofile`. */
function datedName({ headers }: Download): string {
  const given = /filename="([^"]+)"/.exec(headers['content-disposition'] ?? '')?.[1] ?? 'answer'
  const time = new Date().toISOString().slice(0, 19).replaceAll(':', '-')
  return basename(given).replace(
    /(?=\.(cpuprofile|heap\.pb\.gz|bundle\.json\.gz|messages\.db)$)/,
    `.${time}`,
  )
}
