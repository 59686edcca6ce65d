import { Argument, Command } from 'commander'
import { apps } from '../plain-http/apps.ts'
import { type Comparison, compare, failuresOf, problemsOf } from '../plain-http/compare.ts'
import { positive } from './options.ts'
import { printProblems } from './print-results.ts'

const described = Object.entries(apps).map(([name, { says }]) => `  ${name.padEnd(16)} ${says}`)

function row({ name, nodosum, http, warnings }: Comparison): string {
  const causes = Object.entries(nodosum.failed).map(([code, count]) => `${count} ${code}`)
  const figures = [http.calls, failuresOf(nodosum), failuresOf(http), nodosum.p99Ms, http.p99Ms]
  return `| ${[name, ...figures, causes.join(', '), warnings.join(', ')].join(' | ')} |`
}

export const plainHttp: Command = new Command('plain-http')
  .description(
    'Run healthy apps beside the same apps as plain HTTP routes, and compare the failures.',
  )
  .addArgument(new Argument('[apps...]', 'default: all').choices(Object.keys(apps)))
  .option('--seconds <number>', 'how long each app is called', positive, 30)
  .addHelpText('after', `\nApps:\n${described.join('\n')}`)
  .action(async (names: readonly string[], { seconds }: { readonly seconds: number }) => {
    console.log('| route | calls | failed | over HTTP | p99, ms | over HTTP | causes | warnings |')
    const problems: string[] = []
    for (const name of names.length > 0 ? names : Object.keys(apps)) {
      const routes = await compare(name, seconds)
      for (const route of routes) console.log(row(route))
      problems.push(...routes.flatMap(problemsOf))
    }
    printProblems(problems)
  })
