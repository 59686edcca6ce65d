/** The oldest supported Node.js version, matching `engines` in package.json. */
const majorMin = 26

/**
 * Returns an error message if this Node.js version is too old; otherwise null. Without this check, old
 * versions fail later with obscure errors.
 *
 * @param version the value of `process.versions.node`
 */
export function nodeProblem(version: string): string | null {
  if (Number.parseInt(version, 10) >= majorMin) return null
  return `nodosum needs Node ${majorMin} or newer; this is v${version}`
}
