import type { Command } from 'commander'

export function demo(program: Command): void {
  program
    .command('demo')
    .description('Run a five-process demo shop, with a dashboard where you can kill its processes.')
    .argument('[flags...]', 'flags for the demo, such as --once; see nodosum demo --help')
    .allowUnknownOption()
    .helpOption(false)
    .action(async (flags: string[]) => {
      // The demo reads its flags from `process.argv`, and exits this process.
      process.argv.splice(2, Infinity, ...flags)
      // oxlint-disable-next-line no-unsanitized/method -- The specifier is a constant.
      await import(import.meta.resolve('#demo'))
    })
}
