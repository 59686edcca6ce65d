import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { EnqueueOptions } from 'nodosum'
import type pg from 'pg'
import { onTestFinished } from 'vitest'
import { patienceMs, until } from '../../../tools/test-support/src/patience.ts'
import { PostgresServer } from '../../../tools/test-support/src/postgres-server.ts'
import { requirePrograms } from '../../../tools/test-support/src/system-programs.ts'
import type { ChildOptions } from '../../src/child.ts'
import type { JobOrder, JobSettings } from '../../src/job-faults/job-process.ts'
import { outstanding } from '../../src/job-faults/judge.ts'
import {
  type Fact,
  type JobRecord,
  type Method,
  markerOf,
  type StoredJob,
  type Subscriber,
  type Task,
} from '../../src/job-faults/records.ts'
import { ProcessHarness } from '../../src/process-harness.ts'
import { SharedJournal } from '../../src/shared-journal.ts'

const program = join(import.meta.dirname, '../../src/job-faults/job-process.ts')

/**
 * A trigger records each insert and claim in the same commit. It also makes the insert of a job named `<cut-off…>`
 * wait for a standby that does not exist, so that the commit is written but its reply never leaves.
 * Of an event named `<refused…>`, it refuses the second job.
 */
const witness = `
  CREATE TABLE webhooks (name text PRIMARY KEY);
  CREATE TABLE witnessed (id text PRIMARY KEY, name text, as_claimed boolean, holder text);
  CREATE FUNCTION witness() RETURNS trigger LANGUAGE plpgsql AS $$
  DECLARE task text := substring(encode(NEW.payload, 'escape') FROM '<[a-z0-9-]{5,}>');
  BEGIN
    IF NEW.application IN ('billing', 'search') THEN task := task || ' in ' || NEW.application; END IF;
    IF task LIKE '<refused% in search' THEN RAISE check_violation; END IF;
    INSERT INTO witnessed
      VALUES (NEW.id, task, NEW.running, CASE WHEN NEW.running THEN current_setting('application_name') END)
      ON CONFLICT (id) DO UPDATE SET holder = excluded.holder;
    IF TG_OP = 'INSERT' AND task LIKE '<cut-off%' THEN SET LOCAL synchronous_commit = on; END IF;
    RETURN NULL;
  END $$;
  CREATE TRIGGER inserted AFTER INSERT ON nodosum.messages FOR EACH ROW EXECUTE FUNCTION witness();
  CREATE TRIGGER claimed AFTER UPDATE ON nodosum.messages FOR EACH ROW
    WHEN (NEW.attempts > OLD.attempts AND NEW.running) EXECUTE FUNCTION witness()`

const storedJobs = `SELECT name, as_claimed AS "wasInsertedAsClaimed", holder, dead.attempts,
    CASE WHEN queued.id IS NOT NULL THEN 'queued' WHEN dead.id IS NOT NULL THEN 'dead' ELSE 'gone' END AS state
  FROM witnessed LEFT JOIN nodosum.messages AS queued USING (id) LEFT JOIN nodosum.dead_letters AS dead USING (id)`

/** Worker processes with a PostgreSQL server of their own, and their journal. It ends with the test. */
export class Site {
  readonly server: PostgresServer
  /** The processes that take calls. */
  readonly workers: Set<string> = new Set()
  readonly #harness = new ProcessHarness<JobOrder>(program)
  readonly #journal = new SharedJournal<Fact>(join(this.#harness.directory, 'journal'))
  readonly #records: JobRecord[] = []
  readonly #secret = randomBytes(32).toString('base64')
  #count = 0

  private constructor(server: PostgresServer) {
    this.server = server
    this.#harness.defer(() => server.stop())
    this.#harness.defer(() => this.#journal[Symbol.dispose]())
    onTestFinished(() => this.#harness.end())
  }

  static async open(createTables: (pool: pg.Pool) => Promise<unknown>): Promise<Site> {
    requirePrograms('pg_ctlcluster')
    const site = new Site(await PostgresServer.start(100))
    const { pool } = site.server
    await createTables(pool)
    await pool.query(witness)
    await pool.query('ALTER SYSTEM SET synchronous_commit = local')
    await pool.query("ALTER SYSTEM SET synchronous_standby_names = 'missing'")
    await pool.query('SELECT pg_reload_conf()')
    return site
  }

  get records(): readonly JobRecord[] {
    for (const record of this.#journal.readNew()) this.#records.push(record)
    return this.#records
  }

  async jobs(): Promise<StoredJob[]> {
    return (await this.server.pool.query<StoredJob>(storedJobs)).rows
  }

  /** Waits for all jobs, but for less than the minute after which a blocked one would be found anyway. The judge names the rest. */
  async finish(): Promise<void> {
    const isOver = async () => outstanding(this.records, await this.jobs()).length === 0
    await until(isOver, 45_000).catch(() => undefined)
  }

  /** The records and the row of the job that a problem names first, among the faults. */
  async evidenceFor(problem = ''): Promise<string> {
    const name = /<.*?>/.exec(problem)?.[0]
    if (name === undefined) return ''
    const { rows } = await this.server.pool.query(
      `SELECT to_jsonb(job) - 'payload' - 'envelope' AS row FROM nodosum.messages AS job JOIN witnessed USING (id) WHERE starts_with(name, $1)`,
      [name],
    )
    const lines = [...this.records, ...rows].map((one) => JSON.stringify(one))
    const isShown = (line: string) =>
      line.includes(name) || /"(killed|database crashed|row)"/.test(line)
    return `${lines.filter(isShown).join('\n')}\n`
  }

  newName(kind: string): string {
    return `<${kind}-${++this.#count}>`
  }

  async start(options?: ChildOptions, runs: readonly Subscriber[] = []): Promise<string> {
    const nodeId = `worker-${++this.#count}`
    const { directory } = this.#harness
    const database = this.server.config
    const settings: JobSettings = { nodeId, secret: this.#secret, directory, database, runs }
    await this.#harness.start(nodeId, [settings], options)
    this.workers.add(nodeId)
    return nodeId
  }

  async stop(worker: string): Promise<void> {
    this.workers.delete(worker)
    await this.#harness.get(worker).stop({ order: 'stop' }, patienceMs)
  }

  async kill(worker: string): Promise<void> {
    this.workers.delete(worker)
    this.#journal.append(worker, { event: 'killed' })
    await this.#harness.get(worker).kill()
  }

  /** Waits until this many inserts of jobs named `<cut-off…>` have committed without a reply. */
  async cutOff(count: number): Promise<void> {
    const waiting = "SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
    await until(async () => (await this.server.pool.query(waiting)).rowCount === count)
  }

  async crashDatabase(downMs: number): Promise<void> {
    this.#journal.append('test', { event: 'database crashed' })
    await this.server.crashAndRestart(downMs)
  }

  async enqueue(
    worker: string,
    method: Method,
    task: Task,
    options: EnqueueOptions = {},
  ): Promise<string> {
    return (await this.ask(worker, { order: 'enqueue', method, task, options })) as string
  }

  ask(worker: string, order: JobOrder): Promise<unknown> {
    return this.#harness.get(worker).ask(order)
  }

  /** Resolves with the process that hangs in a job. If it were killed before the marker exists, the next would hang too. */
  async workerOf(name: string): Promise<string> {
    await until(() => existsSync(markerOf(this.#harness.directory, name)))
    return this.records.findLast((one) => one.event === 'started' && one.task.name === name)
      ?.by as string
  }
}
