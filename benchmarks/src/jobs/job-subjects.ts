/** The compared job queues, in the order of the results. */
import type { JobQueue } from './job-queue.ts'

interface JobSubject {
  readonly title: string
  readonly server: 'postgres' | 'redis' | null
  /** A competing product. It has a second case, which enqueues in bulk. */
  readonly isPeer: boolean
  /** @param release the directory of another version of Nodosum */
  load(release?: string): Promise<JobQueue>
}

/** Peers are not part of the workspace; a computed path keeps the compiler from following the import. */
async function loadPeer(name: string): Promise<JobQueue> {
  return (await import(new URL(`../../peers/${name}.ts`, import.meta.url).href)).jobQueue
}

export const jobSubjects: Readonly<Record<string, JobSubject>> = {
  sqlite: {
    title: '**Nodosum, SQLite**',
    server: null,
    isPeer: false,
    load: async (release) => (await import('./nodosum-queue.ts')).nodosumQueue('sqlite', release),
  },
  postgres: {
    title: '**Nodosum, PostgreSQL**',
    server: 'postgres',
    isPeer: false,
    load: async (release) => (await import('./nodosum-queue.ts')).nodosumQueue('postgres', release),
  },
  bullmq: { title: 'BullMQ', server: 'redis', isPeer: true, load: () => loadPeer('bullmq') },
  'graphile-worker': {
    title: 'graphile-worker',
    server: 'postgres',
    isPeer: true,
    load: () => loadPeer('graphile-worker'),
  },
  'pg-boss': {
    title: 'pg-boss',
    server: 'postgres',
    isPeer: true,
    load: () => loadPeer('pg-boss'),
  },
}

/** @param text a name, which `?release=DIRECTORY` may follow */
export function jobSubjectNamed(text: string): JobSubject {
  const [name = '', release] = text.split('?release=')
  const subject = jobSubjects[name]
  if (subject === undefined) throw new Error(`Unknown job queue: ${name}`)
  return { ...subject, load: () => subject.load(release) }
}
