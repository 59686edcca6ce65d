import { type Command, Option } from 'commander'
import { type AccessFlags, resolveAccess } from './admin-access.ts'
import { AdminClient } from './admin-client.ts'
import { Portless } from './connection/portless.ts'
import { type ClusterFlags, clusterSettings, ways } from './connection/settings.ts'
import { Failure } from './failure.ts'
import { type Invocation, invocation } from './invocation.ts'
import { rejectUnknownSubcommands } from './suggestion.ts'

/** The flags shared by all commands that use the admin API. */
export interface AdminFlags extends AccessFlags, ClusterFlags {
  readonly json?: boolean
}

const accessFlags: readonly (readonly [flag: string, text: string])[] = [
  ['--url <url>', 'admin port of any node (default: NODOSUM_URL, or a node on this machine)'],
  ['--token-file <file>', 'file containing a token (default: NODOSUM_TOKEN_FILE)'],
  ['--cert-file <file>', 'client certificate, if the node sets admin.clients'],
  ['--key-file <file>', 'private key of the client certificate'],
  ['--ca-file <file>', 'CA certificate of the cluster'],
  ['--cluster <name>', 'without an admin port: the cluster (default: the one in DATABASE_URL)'],
  ['--schema <name>', 'the schema in DATABASE_URL, if several have Nodosum tables'],
  ['--seeds <addresses>', 'with NODOSUM_SECRET: members to dial (default: those in DATABASE_URL)'],
  ['--member <name>', 'with NODOSUM_SECRET: the member to ask (default: any)'],
]

/**
 * Adds a command that uses the admin API.
 *
 * @param spec.usage its name and arguments, such as `drain [node]`
 * @param spec.example an example command line, without the leading `nodosum`
 * @param spec.isDefault whether it runs when no subcommand is named
 */
export function adminCommand(
  program: Command,
  spec: {
    readonly usage: string
    readonly description: string
    readonly example: string
    readonly isDefault?: boolean
  },
): Command {
  const command = program
    .command(spec.usage, { isDefault: spec.isDefault === true })
    .description(spec.description)
    .option('--json', 'output as JSON')
    .addHelpText('after', `\nExample:\n  nodosum ${spec.example}`)
  for (const [flag, text] of accessFlags) {
    command.addOption(new Option(flag, text).helpGroup('Connection options:'))
  }
  if (spec.isDefault) rejectUnknownSubcommands(program)
  const via = new Option('--via <way>', 'how to connect (default: the first that is available)')
  return command.addOption(via.choices(ways).helpGroup('Connection options:'))
}

/** The requests of one command share a connection. */
const clientsByInvocation = new WeakMap<Invocation, Map<AdminFlags, AdminClient>>()

function openClients(): Map<AdminFlags, AdminClient> {
  const clients = clientsByInvocation.get(invocation()) ?? new Map<AdminFlags, AdminClient>()
  clientsByInvocation.set(invocation(), clients)
  return clients
}

export async function createClient(flags: AdminFlags): Promise<AdminClient> {
  const known = openClients().get(flags)
  if (known !== undefined) return known
  const { via, cluster, schema, seeds, member, url, tokenFile, certFile } = flags
  const skipsPort =
    (via ?? 'port') !== 'port' || (cluster ?? schema ?? seeds ?? member) !== undefined
  if (skipsPort && (via === 'port' || (url ?? tokenFile ?? certFile) !== undefined))
    throw new Failure(
      'usage',
      'Pass either the flags of an admin port, such as --url, or those of a connection without one, such as --cluster',
    )
  const { env } = invocation()
  const access = await resolveAccess(flags, skipsPort ? {} : env)
  const portless = new Portless(clusterSettings(flags, env), access, skipsPort)
  const client = new AdminClient(access, portless, member)
  openClients().set(flags, client)
  return client
}

export async function closeClients(): Promise<void> {
  await Promise.all([...openClients().values()].map((client) => client.close()))
  openClients().clear()
}
