import { open } from 'node:fs/promises'
import { readAtMost } from '@nodosum/kernel/node'

/** Reads up to one byte more than `bytesMax`, so that the caller can detect an oversized file. */
export async function readLimited(path: string, bytesMax: number): Promise<Buffer> {
  const file = await open(path, 'r')
  try {
    return await readAtMost(file, bytesMax)
  } finally {
    await file.close()
  }
}

/** Reads a whole file. Rejects an oversized one without reading beyond the limit. */
export async function readSmallFile(path: string, bytesMax = 1_048_576): Promise<Buffer> {
  const bytes = await readLimited(path, bytesMax)
  if (bytes.length > bytesMax) throw new Error(`${path} is larger than ${bytesMax} bytes`)
  return bytes
}
