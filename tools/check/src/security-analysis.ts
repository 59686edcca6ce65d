import { join } from 'node:path'

export const securityRulesFile: string = join(import.meta.dirname, '../security-rules.jsonc')

/** Returns the command that analyses the sources of every package and application among `files`. */
export function securityAnalysis(files: readonly string[]): readonly string[] {
  const folders = files.flatMap((file) => /^(?:packages|apps)\/[^/]+\/src(?=\/)/.exec(file) ?? [])
  return ['oxlint', '--config', securityRulesFile, '--format=unix', ...new Set(folders)]
}
