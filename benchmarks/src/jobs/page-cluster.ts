import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Child, compileCache } from '../child.ts'
import type { Round } from '../pair.ts'
import { canReadUsage } from '../process-usage.ts'
import type { JobPageWork, Work } from '../subject.ts'
import type { Command, Reply } from './page-process.ts'
import { type DatabaseServer, queryRow, startPostgres } from './servers.ts'

/** A node that reads the page of its newest jobs, and a PostgreSQL server that nothing else uses. */
export class PageCluster {
  readonly #directory = mkdtempSync(join(tmpdir(), 'nodosum-benchmark-'))
  readonly #node: Child<Command, Reply>
  readonly #server: DatabaseServer

  private constructor(server: DatabaseServer, isBuilt: boolean) {
    this.#server = server
    this.#node = new Child('reader', 'jobs/page-process.ts', [], { isBuilt, env: compileCache })
  }

  static async start({ waiting }: JobPageWork, isBuilt: boolean): Promise<PageCluster> {
    if (!canReadUsage) throw new Error('it reads /proc, which only Linux has')
    const cluster = new PageCluster(await startPostgres(), isBuilt)
    try {
      const { port } = cluster.#server
      const settings = { name: 'producer', directory: cluster.#directory, port, poolIdleMs: 0 }
      await cluster.#node.request({ command: 'start', settings, waiting }, 'done')
      // Otherwise the server would do this work during a round.
      await queryRow(port, 'VACUUM ANALYZE')
      await queryRow(port, 'CHECKPOINT')
      return cluster
    } catch (error) {
      await cluster.close()
      throw error
    }
  }

  /** @throws if a page does not have exactly the newest jobs, in their order and states */
  async round(work: Work): Promise<Round> {
    if (work.kind !== 'job-page') throw new Error(`"${work.kind}" does not read pages of jobs`)
    const beforeUs = this.#server.cpuUs()
    const { pages, cpuUs } = await this.#node.request({ command: 'read', ms: work.ms }, 'read')
    const serverUs = this.#server.cpuUs() - beforeUs
    return {
      seconds: work.ms / 1_000,
      count: pages,
      cpuUs: cpuUs + serverUs,
      more: { serverCpuUsPerPage: serverUs / pages },
    }
  }

  async close(): Promise<void> {
    await this.#node.close({ command: 'close' })
    await this.#server.stop()
    rmSync(this.#directory, { recursive: true, force: true })
  }
}
