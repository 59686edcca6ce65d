/** Renders the diagrams of all pages in a real browser. */
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { type Browser, chromium } from 'playwright-core'
import { afterAll, expect, it } from 'vitest'
import { SourceTree } from '../../tools/check/src/source-tree.ts'
import { pathOf, requirePrograms } from '../../tools/test-support/src/system-programs.ts'

/** The global that the Mermaid script defines. */
declare const mermaid: {
  initialize(options: object): void
  render(id: string, diagram: string): Promise<{ readonly svg: string }>
}

interface Diagram {
  /** File and line. */
  readonly at: string
  readonly text: string
}

const require = createRequire(import.meta.url)
const tree = new SourceTree(join(import.meta.dirname, '../..'))
let browser: Browser | undefined
afterAll(() => browser?.close())

function diagramsOf(file: string): Diagram[] {
  const page = tree.read(file)
  return [...page.matchAll(/^```mermaid\n([\s\S]*?)^```$/gm)].map(({ 1: text = '', index }) => ({
    at: `${file}:${page.slice(0, index).split('\n').length}`,
    text,
  }))
}

it('every diagram renders', async () => {
  requirePrograms('chromium')
  browser = await chromium.launch({
    executablePath: pathOf('chromium') as string,
    // Chromium refuses to run as root with its sandbox.
    chromiumSandbox: process.getuid?.() !== 0,
  })
  const page = await browser.newPage()
  await page.addScriptTag({ path: require.resolve('@mermaid-js/tiny') })
  const diagrams = tree.files.filter((file) => file.endsWith('.md')).flatMap(diagramsOf)
  const problems = await page.evaluate(async (all) => {
    mermaid.initialize({ startOnLoad: false, suppressErrorRendering: true })
    const found: string[] = []
    for (const { at, text } of all) {
      await mermaid.render('diagram', text).catch((error) => found.push(`${at}: ${error.message}`))
    }
    return found
  }, diagrams)
  expect(diagrams).not.toEqual([])
  expect(problems).toEqual([])
})
