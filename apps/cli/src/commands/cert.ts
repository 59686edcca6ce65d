import { existsSync } from 'node:fs'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { CertificateReport, IssuedCertificate } from '@nodosum/security'
import { type Command, InvalidArgumentError, Option } from 'commander'
import { exitCodes, Failure } from '../failure.ts'
import { paint, show, talk } from '../output.ts'
import { duration } from '../words.ts'

/** Where the steps of the manual have their files, too. */
const directoryDefault = 'certs'

interface CommonFlags {
  readonly json?: boolean
  readonly force?: boolean
  readonly directory: string
  readonly days: number
}

interface IssueFlags extends CommonFlags {
  readonly cluster: string
  readonly trustDomain: string
  readonly match: 'node' | 'cluster'
}

interface InspectFlags {
  readonly json?: boolean
  readonly ca?: string
  readonly cluster?: string
}

/** Named as the options of `identity`. */
interface Files {
  readonly certificateFile: string
  readonly keyFile: string
}

export function cert(program: Command): void {
  const group = program
    .command('cert')
    .description('Makes the certificates of a cluster, and looks at them. It needs no cluster.')
  addInit(group)
  addIssue(group)
  addInspect(group)
}

function addInit(group: Command): void {
  commandThatWrites(group, 'init', 3_650, 'cert init --name "shop CA"')
    .description(
      'Makes a CA: ca.crt, which every node gets, and ca.key, which stays where you issue.',
    )
    .option('--name <name>', 'the common name of the CA', 'Nodosum CA')
    .action(async ({ name, days, ...flags }: CommonFlags & { readonly name: string }) => {
      refuseExisting(['ca'], flags)
      const { createAuthority } = await import('@nodosum/security')
      const authority = await createAuthority({ name, days, wallMs: Date.now() })
      const files = await writePair('ca', authority, flags)
      show(flags, files, () => Object.values(files).join('\n'))
    })
}

function addIssue(group: Command): void {
  commandThatWrites(group, 'issue <name...>', 90, 'cert issue shop-1 shop-2 --cluster shop')
    .description('Issues a certificate and a key for each of these nodes.')
    .addOption(
      new Option('--cluster <name>', 'the cluster that the nodes are in')
        .env('NODOSUM_CLUSTER')
        .makeOptionMandatory(),
    )
    .option('--trust-domain <name>', 'part of the URI; the same for all nodes', 'internal')
    .addOption(
      new Option(
        '--match <what>',
        'cluster: the names are roles, whose certificates replicas share',
      )
        .choices(['node', 'cluster'])
        .default('node'),
    )
    .action(async (names: string[], flags: IssueFlags) => {
      refuseExisting(names, flags)
      const { issueNodeCertificate } = await import('@nodosum/security')
      const { parseClusterName, parseNodeId } = await import('@nodosum/kernel')
      const { directory, trustDomain, days, match } = flags
      const authority = {
        certificatePem: await textOf(join(directory, 'ca.crt')),
        keyPem: await textOf(join(directory, 'ca.key')),
      }
      const all = await withMistakes(() => {
        const common = { authority, trustDomain, days, wallMs: Date.now() }
        const cluster = parseClusterName(flags.cluster)
        return Promise.all(
          names.map((name) => {
            const of = match === 'node' ? { node: parseNodeId(name) } : { role: name }
            return issueNodeCertificate({ ...common, cluster, of })
          }),
        )
      })
      const files: Files[] = []
      for (const [at, issued] of all.entries()) {
        files.push(await writePair(names[at] as string, issued, flags))
      }
      show(flags, files, () => files.flatMap((pair) => Object.values(pair)).join('\n'))
      if (match === 'cluster') talk("The nodes need the option identity.match: 'cluster'.")
    })
}

function addInspect(group: Command): void {
  group
    .command('inspect <file>')
    .description('Says what a certificate is good for, and whether nodes accept it; if not, why.')
    .option('--ca <file>', 'the CA that the nodes trust (default: ca.crt beside the file)')
    .option('--cluster <name>', 'the cluster that it is for (default: the one that it names)')
    .option('--json', 'print JSON, for programs')
    .addHelpText('after', '\nExample:\n  nodosum cert inspect certs/shop-1.crt')
    .action(async (file: string, flags: InspectFlags) => {
      const beside = join(dirname(file), 'ca.crt')
      const ca = flags.ca ?? (existsSync(beside) ? beside : undefined)
      const [pem, caPem] = [await textOf(file), ca === undefined ? undefined : await textOf(ca)]
      const { inspectCertificate } = await import('@nodosum/security')
      const { parseClusterName } = await import('@nodosum/kernel')
      const [report, ...further] = await withMistakes(() => {
        const cluster = flags.cluster === undefined ? undefined : parseClusterName(flags.cluster)
        const inspect = (text: string): CertificateReport =>
          inspectCertificate(text, { caPem, cluster, wallMs: Date.now() })
        const first = inspect(pem)
        // After a node's certificate comes its chain. In a CA bundle each certificate counts by itself.
        const others = first.isAuthority ? pem.split(/(?=-----BEGIN CERTIFICATE-----)/) : []
        const blocks = others.filter((text) => text.startsWith('-----BEGIN CERTIFICATE-----'))
        return [first, ...blocks.slice(1).map(inspect)] as const
      })
      const reports = [report, ...further]
      const nameOf = (index: number): string =>
        further.length === 0 ? file : `${file} (${index + 1} of ${reports.length})`
      show(flags, { file, ca: ca ?? null, ...report, ...(further.length > 0 && { further }) }, () =>
        reports.map((each, index) => render(nameOf(index), ca, each)).join('\n\n'),
      )
      if (reports.some(({ refusal }) => refusal !== null)) process.exitCode = exitCodes.failed
    })
}

function commandThatWrites(group: Command, usage: string, days: number, example: string): Command {
  return group
    .command(usage)
    .option('--directory <folder>', 'where the files are', directoryDefault)
    .option('--days <count>', 'how long it is valid', daysOf, days)
    .option('--force', 'replace files that exist')
    .option('--json', 'print JSON, for programs')
    .addHelpText('after', `\nExample:\n  nodosum ${example}`)
}

function render(file: string, ca: string | undefined, report: CertificateReport): string {
  const { subject, issuer, isAuthority, uris, node, notBeforeMs, notAfterMs, refusal } = report
  const day = (ms: number): string => new Date(ms).toISOString().slice(0, 10)
  const left = notAfterMs - Date.now()
  const isFor = isAuthority
    ? 'a CA, for identity.caFile'
    : node === null
      ? "a role that replicas share, for identity.match: 'cluster'"
      : `the node ${node.nodeId} of the cluster ${node.cluster}`
  const checked = ca === undefined ? 'no ca.crt is beside it: say --ca' : `checked with ${ca}`
  return [
    refusal === null
      ? `${file}: ${paint('green', 'nodes accept it')}`
      : `${file}: ${paint('red', 'nodes refuse it')}: the certificate ${refusal.problem}`,
    ...(refusal !== null && node === null ? [] : [`for      ${isFor}`]),
    `subject  ${subject}`,
    ...uris.map((uri) => `uri      ${uri}`),
    `issuer   ${issuer}${isAuthority ? '' : ` (${checked})`}`,
    `valid    ${day(notBeforeMs)} to ${day(notAfterMs)}${left > 0 ? `, ${duration(left)} left` : ''}`,
  ].join('\n')
}

function pathsOf(name: string, { directory }: Pick<CommonFlags, 'directory'>): Files {
  return {
    certificateFile: join(directory, `${name}.crt`),
    keyFile: join(directory, `${name}.key`),
  }
}

/** Before anything is made, so that nothing is half done. */
function refuseExisting(
  names: readonly string[],
  flags: Pick<CommonFlags, 'directory' | 'force'>,
): void {
  if (flags.force === true) return
  const found = names.flatMap((name) => Object.values(pathsOf(name, flags)).filter(existsSync))
  if (found.length === 0) return
  const risk = names.includes('ca') ? '; nodes then distrust all that the old CA has issued' : ''
  throw new Failure('usage', `${found.join(', ')} exists already; --force replaces it${risk}`)
}

async function writePair(
  name: string,
  { certificatePem, keyPem }: IssuedCertificate,
  flags: Pick<CommonFlags, 'directory' | 'force'>,
): Promise<Files> {
  const { writeFileAtomic } = await import('@nodosum/kernel/node')
  const paths = pathsOf(name, flags)
  const write = (path: string, text: string, mode: number): Promise<void> =>
    flags.force === true
      ? writeFileAtomic(path, text, { mode })
      : writeFile(path, text, { mode, flag: 'wx' })
  try {
    await mkdir(flags.directory, { recursive: true })
    await write(paths.keyFile, keyPem, 0o600)
    await write(paths.certificateFile, certificatePem, 0o644)
  } catch (error) {
    throw new Failure('failed', `a file can't be written: ${(error as Error).message}`)
  }
  return paths
}

async function textOf(file: string): Promise<string> {
  try {
    return await readFile(file, 'utf8')
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    const isAuthority = /(^|[\\/])ca\.(crt|key)$/.test(file)
    const hint = isAuthority && code === 'ENOENT' ? '; nodosum cert init makes a CA' : ''
    throw new Failure('config', `${file} can't be read: ${message}${hint}`)
  }
}

/** Wrong names and files are mistakes of the caller. */
async function withMistakes<Result>(work: () => Result | Promise<Result>): Promise<Result> {
  const { isNodosumError } = await import('@nodosum/kernel')
  try {
    return await work()
  } catch (error) {
    if (!isNodosumError(error)) throw error
    throw new Failure('config', error.message, { code: error.code, cause: error })
  }
}

function daysOf(text: string): number {
  const days = Number(text)
  if (text.trim() !== '' && days > 0 && days <= 36_500) return days
  throw new InvalidArgumentError('It takes a number of days up to 36500.')
}
