import { readFileSync } from 'node:fs'

/**
 * Returns the arguments of the `npm install` in a page that contains `text`.
 *
 * @throws if the command has quotes, wildcards or anything else that Bash, cmd and PowerShell read differently
 */
export function printedInstall(page: string, text: string): string[] {
  const commands = readFileSync(page, 'utf8').match(/^npm install .+$/gm) ?? []
  const command = commands.find((each) => each.includes(text))
  if (command === undefined) throw new Error(`${page} has no "npm install" with ${text}`)
  const words = command.split(' ').slice(1)
  const unportable = words.find((word) => !/^(--[\w-]+=\w+|[\w.][\w@+:./-]*)$/.test(word))
  if (unportable !== undefined) throw new Error(`${unportable} in ${page} depends on the shell`)
  return words
}
