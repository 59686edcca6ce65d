#!/usr/bin/env node
/** `npx nodosum` of the published facade, which leaves the CLI and its libraries to those who want them. */
import { createRequire } from 'node:module'
import { pathToFileURL } from 'node:url'

/** `EX_CONFIG`, as in the CLI. */
const exitCode = 78

try {
  const cli = createRequire(import.meta.url).resolve('@nodosum/cli/dist/main.js')
  // oxlint-disable-next-line no-unsanitized/method -- The specifier is a constant.
  void import(pathToFileURL(cli).href)
} catch (error) {
  if ((error as NodeJS.ErrnoException).code !== 'MODULE_NOT_FOUND') throw error
  process.stderr.write('The command nodosum needs one more package: npm install @nodosum/cli\n')
  process.exitCode = exitCode
}
