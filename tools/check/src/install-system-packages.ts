import { isInstalled, missingPackages } from '../../test-support/src/system-programs.ts'
import { run } from './stage.ts'
import type { Tier } from './test-files.ts'

/** Without a network, apt-get fails well before this timeout. */
const timeoutMs = 300_000
const networkOptions = ['-o', 'Acquire::Retries=1', '-o', 'Acquire::http::Timeout=20']

/**
 * Installs the Debian packages that tests need, if running as root with apt-get. Otherwise, or if that fails,
 * the tests that need them are skipped with a reason.
 */
export function installSystemPackages(tier: Tier): Promise<void> {
  return installDebianPackages(missingPackages(tier))
}

/** Does nothing unless it runs as root with apt-get, and only prints a failure. */
export async function installDebianPackages(packages: readonly string[]): Promise<void> {
  const mayInstall = process.getuid?.() === 0 && isInstalled('apt-get')
  if (packages.length === 0 || !mayInstall) return
  process.stdout.write(`Installing for the tests: ${packages.join(' ')}\n`)
  const env = { DEBIAN_FRONTEND: 'noninteractive' }
  const aptGet = (...args: string[]) =>
    run('apt-get', ['-qq', ...networkOptions, ...args], { quiet: true, timeoutMs, env })
  const update = await aptGet('update')
  const install = await aptGet('install', '-y', '--no-install-recommends', ...packages)
  if (install.code !== 0) process.stdout.write(`${update.output}${install.output}`)
}
