/** Fills the marked sections of all pages that show saved results. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { keyedPage, keyedSummary } from '../everyday/keyed-pages.ts'
import { everydayPage } from '../everyday/pages.ts'
import { everydayFile } from '../everyday/runs.ts'
import { jobsSummary } from '../jobs/jobs-page.ts'
import { type Part, parts, savedPart } from '../parts.ts'
import type { Report } from '../statistics.ts'
import { wholeAppFile } from '../whole-app/cases.ts'
import { wholeAppPage } from '../whole-app/page.ts'
import { connectionsText, firstScreen, speedSection } from './overview.ts'
import { linkTable, partSection } from './part-tables.ts'

const root = join(import.meta.dirname, '../../..')

function shownPart(part: Part): Report | undefined {
  const report = savedPart(part)
  const cases = report?.cases.filter((one) => !one.case.startsWith('baseline-')) ?? []
  return report && { ...report, cases }
}

/** The text that each page must have, by its absolute path. Pages omit the baseline, which serves only `--judge`. */
export function renderedPages(): Map<string, string> {
  const runs = everydayFile.read().filter(({ subject }) => subject !== 'baseline')
  const shopRuns = wholeAppFile.read().filter(({ subject }) => subject !== 'baseline')
  const saved = { runs, shopRuns, part: shownPart }
  const casesOf = (...names: typeof parts) => names.flatMap((part) => shownPart(part)?.cases ?? [])
  const pages = new Map([
    filled('README.md', { speed: speedSection(saved) }),
    filled('benchmarks/README.md', { overview: firstScreen(saved) }),
    filled('benchmarks/RESULTS.md', {
      'whole-app': wholeAppPage(shopRuns),
      everyday: everydayPage(saved.runs),
      keyed: keyedPage(saved.runs),
      ...Object.fromEntries(parts.map((part) => [part, partSection(part, shownPart(part))])),
    }),
    filled('docs/start/comparison.md', {
      keyed: keyedSummary(saved.runs),
      link: linkTable(casesOf('link')),
      jobs: jobsSummary(casesOf('jobs', 'single-jobs')),
    }),
  ])
  // These two figures stand in a sentence, which has no room for marks.
  const readme = join(root, 'README.md')
  const sentence = /need [\d,]+ connections instead of [\d,]+\b/
  const text = pages.get(readme) ?? ''
  if (!sentence.test(text)) throw new Error(`${readme} has no sentence that matches ${sentence}`)
  const [hubs, mesh] = ['hubs-100', 'cold-100'].map((name) => connectionsText(saved, name))
  return pages.set(readme, text.replace(sentence, `need ${hubs} connections instead of ${mesh}`))
}

export function writePages(): void {
  for (const [file, text] of renderedPages()) writeFileSync(file, text)
}

/** Replaces the text between the two comments that mark each section. */
function filled(page: string, sections: Readonly<Record<string, string>>): [string, string] {
  const file = join(root, page)
  let text = readFileSync(file, 'utf8')
  for (const [name, section] of Object.entries(sections)) {
    const mark = `<!-- results: ${name} -->`
    const start = text.indexOf(mark)
    const end = text.indexOf('<!-- end of results -->', start)
    if (start === -1 || end === -1) throw new Error(`${file} has no section marked ${mark}`)
    text = `${text.slice(0, start)}${mark}\n\n${section}\n\n${text.slice(end)}`
  }
  return [file, text]
}
