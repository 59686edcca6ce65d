import { NodosumError } from '@nodosum/kernel'

/** The oldest supported Node.js version; matches `engines` in package.json. */
const majorMin = 26

/**
 * Rejects Node.js versions that would fail later with obscure errors.
 *
 * @param version in the format of `process.versions.node`
 * @throws `CONFIG_INVALID` if it is too old
 */
export function requireNodeVersion(version: string): void {
  if (Number.parseInt(version, 10) >= majorMin) return
  throw new NodosumError(
    'ERR_NODOSUM_CONFIG_INVALID',
    `Nodosum needs Node ${majorMin} or newer; this is v${version}`,
    { details: { version } },
  )
}
