import { createReadStream } from 'node:fs'
import { rm } from 'node:fs/promises'
import { Readable } from 'node:stream'
import { z } from 'zod'
import type { AdminService } from '../../driver/admin-service.ts'
import { type ApiRoute, apiRoute } from '../api-route.ts'
import { debugBundle } from '../diagnostics/debug-bundle.ts'
import { cpuPprof, heapPprof } from '../diagnostics/pprof.ts'
import { cpuProfile, eventLoopReport, heapProfile } from '../diagnostics/profiles.ts'
import { notFound } from '../problem.ts'

const seconds = z.coerce.number().min(0.1).max(300)

function file(
  body: ConstructorParameters<typeof Response>[0],
  name: string,
  type = 'application/octet-stream',
): Response {
  const headers = { 'Content-Type': type, 'Content-Disposition': `attachment; filename="${name}"` }
  return new Response(body, { headers })
}

/** Streams a file and deletes it when the transfer finishes or is cancelled. */
function streamAndDelete(path: string): ReadableStream<Uint8Array<ArrayBuffer>> {
  const bytes = createReadStream(path)
  bytes.once('close', () => void rm(path, { force: true }))
  return Readable.toWeb(bytes) as ReadableStream<Uint8Array<ArrayBuffer>>
}

/** Diagnostic routes. They always run on the node that serves the request, and slow it down. */
export function diagnosticRoutes(service: AdminService): readonly ApiRoute[] {
  const { nodeId } = service.source
  const binary = { description: 'A file', type: 'application/octet-stream' }
  return [
    apiRoute({
      method: 'post',
      path: '/api/v1/diagnosis',
      scope: 'operate',
      summary: 'Test UDP and TCP connectivity to the other nodes and report any problems.',
      answer: {
        description: 'One finding per check, then the conclusion. Takes a few seconds.',
        schema: z.array(
          z.object({
            check: z.string().nullable().describe('Null for the conclusion'),
            status: z.enum(['ok', 'warning', 'problem']),
            text: z.string(),
            cause: z.string().nullable(),
            remedy: z.string().nullable(),
          }),
        ),
      },
      run: async () => Response.json(await service.diagnose()),
    }),
    apiRoute({
      method: 'get',
      path: '/debug/profile',
      scope: 'operate',
      summary: 'Record a CPU profile, in Chrome DevTools or pprof format.',
      query: z.object({
        seconds: seconds.default(10),
        format: z.enum(['cpuprofile', 'pprof']).default('cpuprofile'),
      }),
      answer: binary,
      run: async ({ query: { seconds: duration, format }, request }) => {
        const profile = await cpuProfile(duration, request.signal)
        return format === 'pprof'
          ? file(cpuPprof(profile) as Uint8Array<ArrayBuffer>, `${nodeId}.cpu.pb.gz`)
          : file(JSON.stringify(profile), `${nodeId}.cpuprofile`, 'application/json')
      },
    }),
    apiRoute({
      method: 'get',
      path: '/debug/heap',
      scope: 'operate',
      summary: 'Sample heap allocations. The profile contains allocation sites, and no data.',
      query: z.object({
        format: z
          .literal(
            'pprof',
            'must be pprof; a heap snapshot contains secrets, so take it with node --heapsnapshot-signal=SIGUSR2 --diagnostic-dir=<a writable directory>',
          )
          .default('pprof'),
        seconds: seconds.default(10).describe('How long to sample allocations.'),
      }),
      answer: binary,
      run: async ({ query: { seconds: duration }, request }) => {
        const profile = await heapProfile(duration, request.signal)
        return file(heapPprof(profile) as Uint8Array<ArrayBuffer>, `${nodeId}.heap.pb.gz`)
      },
    }),
    apiRoute({
      method: 'get',
      path: '/debug/messages',
      scope: 'payloads',
      summary: "Back up this node's jobs. The file can replace its messages.db.",
      answer: binary,
      run: async () => {
        const path = await service.node.backUpMessages()
        if (path !== null) return file(streamAndDelete(path), `${nodeId}.messages.db`)
        throw notFound('ERR_NODOSUM_NO_TARGET', `${nodeId} has no jobs to back up.`)
      },
    }),
    apiRoute({
      method: 'get',
      path: '/debug/event-loop',
      scope: 'read',
      summary: 'Measure event loop delay and list the resources that keep the process alive.',
      query: z.object({ seconds: seconds.max(30).default(1) }),
      answer: {
        description: 'The measurements, after the requested duration',
        schema: z.object({
          seconds: z.number(),
          busy: z.number(),
          delayMs: z.record(z.string(), z.number()),
          resources: z.record(z.string(), z.number()),
        }),
      },
      run: async ({ query, request }) =>
        Response.json(await eventLoopReport(query.seconds, request.signal)),
    }),
    apiRoute({
      method: 'get',
      path: '/debug/bundle',
      scope: 'operate',
      summary: 'Download a support bundle with state, events and stats. It contains no secrets.',
      answer: binary,
      run: async ({ request }) => {
        const bundle = await debugBundle(service, request.signal)
        return file(bundle as Uint8Array<ArrayBuffer>, `${nodeId}.bundle.json.gz`)
      },
    }),
  ]
}
