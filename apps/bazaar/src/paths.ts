/** Resolves file paths, both when run from source and when bundled into the `nodosum` CLI. */
import { extname } from 'node:path'
import { fileURLToPath } from 'node:url'

const extension = extname(import.meta.url)

/** Returns the Node.js arguments that run another program in this folder. */
export function programArgs(name: 'process' | 'account'): readonly string[] {
  const file = fileURLToPath(new URL(`./${name}${extension}`, import.meta.url))
  const conditions = extension === '.ts' ? ['--conditions=nodosum-source'] : []
  return [...conditions, '--disable-warning=ExperimentalWarning', file]
}
