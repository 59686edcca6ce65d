import type { Command } from 'commander'
import { type AdminFlags, adminCommand, createClient } from '../admin-command.ts'
import { createNodeClient } from '../node-port.ts'
import { printNotice, show } from '../output.ts'
import { saveDownload } from '../save-download.ts'

interface Flags extends AdminFlags {
  readonly node?: string
  readonly output?: string
}

export function backup(program: Command): void {
  adminCommand(program, {
    usage: 'backup',
    description: "Back up a running node's jobs to a file.",
    example: 'backup --node shop-2 --output messages.db',
  })
    .option('--node <name>', 'the node to back up (default: the node at --url)')
    .option('-o, --output <file>', 'default: NODE.TIME.messages.db')
    .action(async (flags: Flags) => {
      const client = await createNodeClient(await createClient(flags), flags.node)
      const answer = await client.download('/debug/messages', { timeoutMs: 0 })
      const file = await saveDownload(answer, flags.output)
      show(flags, { file }, () => file)
      printNotice(
        'To restore, stop the node, replace messages.db in its dataDirectory with this file, and delete messages.db-wal',
      )
    })
}
