import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { securityAnalysis, securityRulesFile } from '../src/security-analysis.ts'
import { run } from '../src/stage.ts'

const require = createRequire(import.meta.url)

function analyse(source: string): ReturnType<typeof run> {
  const cwd = mkdtempSync(join(tmpdir(), 'nodosum-analysis-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  const file = 'packages/new/src/core/planted.ts'
  mkdirSync(dirname(join(cwd, file)), { recursive: true })
  writeFileSync(join(cwd, file), source)
  const [command = '', ...args] = securityAnalysis([file])
  return run(command, args, { cwd, quiet: true })
}

it('passes harmless code, and fails for planted faults of every rule set', async () => {
  expect(await analyse('export const word: RegExp = /^\\w+$/')).toMatchObject({ code: 0 })
  const faults = {
    'detect-child-process': "import { exec } from 'node:child_process'; exec('ls ' + input)",
    'detect-non-literal-regexp': 'new RegExp(input)',
    'no-eval': 'eval(input)',
    'no-super-linear-backtracking': 'input.match(/^(a+)+$/)',
    'no-unsanitized': 'document.body.innerHTML = input',
  }
  const { code, output } = await analyse(Object.values(faults).join('\n'))
  expect(code).toBe(1)
  for (const rule of Object.keys(faults)) expect(output).toContain(rule)
})

it('enables every rule of the installed security plugin, or gives a reason', () => {
  const config = readFileSync(securityRulesFile, 'utf8')
  for (const rule of Object.keys(require('eslint-plugin-security').rules)) {
    expect(config).toMatch(new RegExp(`"security/${rule}": "error"|// .+\\s+"security/${rule}"`))
  }
})
