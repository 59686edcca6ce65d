import {
  type Audit,
  type ControlChannel,
  type HealthCheck,
  type Logger,
  NodosumError,
  type Scheduler,
} from '@nodosum/kernel'
import { silentAudit, type TableSizes } from '@nodosum/kernel/internal'
import { systemScheduler } from '@nodosum/kernel/node'
import { readSecret } from '@nodosum/kernel/node/internal'
import { Access } from './adapters/access.ts'
import { applicationLogin } from './adapters/application-login.ts'
import { type CallHandler, type FetchHandler, httpApi } from './adapters/http-api.ts'
import { type AdminServer, listen } from './adapters/http-server.ts'
import { PageFiles } from './adapters/page-files.ts'
import { ProcessMeter } from './adapters/process-meter.ts'
import { AdminService } from './driver/admin-service.ts'
import type { MountedHandler } from './mount/mounted-call.ts'
import {
  type AccessOptions,
  type AdminOptions,
  type AdminUser,
  accessOptions,
  adminOptions,
  checkAdminExposure,
  isToken,
  type MountOptions,
  type Scope,
} from './options.ts'
import type { AdminNode, AdminSource } from './ports.ts'
import { peerStarter } from './tunnel/tunnel-client.ts'

/** The admin service of one node. It keeps up to 15 minutes of history, starting when it is created. */
export interface Admin {
  /** Creates a Fetch handler to mount in your own web server. @throws `CONFIG_INVALID` */
  handler(options: Partial<AccessOptions>): Promise<FetchHandler>
  /**
   * Creates a handler for the adapters of `@nodosum/admin/mount`.
   *
   * @param isLikePort like the admin port, always checks the host name and starts no peer's admin service
   * @throws `CONFIG_INVALID`
   */
  mount(options: MountOptions<never>, isLikePort?: boolean): Promise<MountedHandler>
  /** Serves a request of a user whom you have identified. It does not enable payload access on this node. */
  serve(request: Request, user: AdminUser): Promise<Response>
  /** Opens the admin port. @throws `CONFIG_INVALID`, `LISTEN_FAILED` */
  listen(options: Partial<AdminOptions>): Promise<AdminServer>
  /** Starts serving peer requests. Call it once the node has joined. */
  joined(node: AdminNode): void
  /** Passes its history on to peers, within 250 ms. Call it just before the node leaves. */
  handOff(): Promise<void>
  /** Reports jobs on the disks of stopped peers. Add the result to the node's health checks. */
  health(): HealthCheck[]
  /** Reports the sizes of its internal tables. */
  countTables(tables: TableSizes): void
  close(): void
}

/** @param dependencies.withoutToken scopes for anonymous callers if no token is configured; default: none */
export function createAdmin(dependencies: {
  readonly source: AdminSource
  readonly scheduler: Scheduler
  readonly logger: Logger
  /** Records calls that change state or are denied. Default: no audit log. */
  readonly audit?: Audit
  readonly withoutToken?: readonly Scope[]
  /** Lets a mounted dashboard start the admin service of peers. Default: they start it themselves. */
  readonly tunnel?: Pick<ControlChannel, 'request'>
  /** Timeout for reading a token from a secret source. Default: 30 s. */
  readonly secretTimeoutMs?: number
}): Admin {
  const { source, scheduler, logger, audit = silentAudit, withoutToken = [] } = dependencies
  const meter = new ProcessMeter(scheduler.idleMs === undefined ? systemScheduler() : scheduler)
  const service = new AdminService({
    source,
    scheduler,
    logger,
    audit,
    readProcess: () => meter.read(),
  })
  const page = new PageFiles()
  const starter = dependencies.tunnel && peerStarter(dependencies.tunnel, source, scheduler)
  let isClosed = false
  const common = { service, audit, page, isClosed: () => isClosed }
  const wallMs = (): number => scheduler.wallMs()
  const handle = async (
    options: Omit<AccessOptions, 'path'> &
      Pick<MountOptions<never>, 'authorize'> &
      Pick<AdminOptions, 'clients'>,
    mounted?: {
      readonly path: string
      readonly allowsAnyHost: boolean
      readonly startPeers: typeof starter
    },
  ): Promise<CallHandler> => {
    const { hosts, actions, publicMetrics, authorize, clients } = options
    const tokens = await readTokens(options.tokens, dependencies.secretTimeoutMs)
    service.offer(actions)
    const login = authorize && applicationLogin(authorize, dependencies)
    const isGuarded = hasToken(tokens) || clients !== undefined || login !== undefined
    const access = new Access({
      tokens,
      clients,
      withoutToken: isGuarded ? [] : withoutToken,
      wallMs,
    })
    if (access.hasTokens) service.signOuts.enable()
    if (access.offers('payloads') || login !== undefined) {
      service.calls.showsPayloads = true
      service.localDeadLetters.showsPayloads = true
    }
    return httpApi({
      ...common,
      access,
      login,
      hosts,
      publicMetrics: publicMetrics ?? !isGuarded,
      path: '',
      ...mounted,
    })
  }
  const mount = async (given: MountOptions<never>, isLikePort = false): Promise<MountedHandler> => {
    const options = accessOptions.parse(given)
    const isGuarded = hasToken(options.tokens) || given.authorize !== undefined
    if (!isGuarded && !withoutToken.includes('operate')) {
      const message =
        'adminHandler: set tokens.read and tokens.operate, because your server may be publicly reachable'
      throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
    }
    // DNS rebinding gains nothing where credentials are required, because browsers keep them per host name.
    const allowsAnyHost = isGuarded && !isLikePort && options.hosts.length === 0
    return await handle(options, {
      path: options.path,
      allowsAnyHost,
      startPeers: isLikePort ? undefined : starter,
    })
  }
  let identified: CallHandler | undefined
  return {
    mount,
    handler: async (given) => {
      const answer = await mount(given, true)
      return (request) => answer(request, {})
    },
    serve: (request, native) => {
      identified ??= httpApi({
        ...common,
        access: new Access({ tokens: {}, withoutToken: [], wallMs }),
        login: applicationLogin((user: AdminUser) => user, dependencies),
        loginRecheckMs: Infinity,
        hosts: [],
        allowsAnyHost: true,
        path: '',
      })
      return identified(request, { native })
    },
    listen: async (given) => {
      const options = adminOptions.parse(given)
      const { host, port, clients } = options
      checkAdminExposure(options)
      const credentials = clients && (() => source.credentials())
      const server = await listen(await handle(options), {
        host,
        port,
        credentials,
        verifyClient: source.verifyClient,
      })
      service.advertise(server.url)
      return server
    },
    joined: (node) => service.joined(node),
    handOff: () => service.handOff(),
    health: () => service.health(scheduler.wallMs()),
    countTables: (tables) => service.countTables(tables),
    close: () => {
      isClosed = true
      service.close()
      meter.close()
    },
  }
}

function hasToken(tokens: AccessOptions['tokens']): boolean {
  return Object.values(tokens ?? {}).some((token) => token !== undefined)
}

/** @throws `CONFIG_INVALID` if a token cannot be read or has an invalid length */
async function readTokens(
  given: AccessOptions['tokens'] = {},
  timeoutMs?: number,
): Promise<Readonly<Partial<Record<Scope, string>>>> {
  const read = Object.entries(given).map(async ([scope, secret]) => {
    if (secret === undefined) return []
    const where = `admin.tokens.${scope}`
    const token = await readSecret(secret, where, timeoutMs)
    if (isToken(token)) return [[scope, token]]
    const message = `${where}: the token from this source must have 32 to 1,024 characters`
    throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
  })
  return Object.fromEntries((await Promise.all(read)).flat())
}
