/** Starts two node:cluster workers at once with the given options, and prints their reports. */
import cluster from 'node:cluster'
import { once } from 'node:events'

if (cluster.isPrimary) {
  const workers = [cluster.fork(), cluster.fork()]
  cluster.on('exit', (_worker, code) => code && process.exit(code))
  const reports = await Promise.all(workers.map((worker) => once(worker, 'message')))
  for (const worker of workers) worker.process.kill('SIGKILL')
  console.log(JSON.stringify(reports.map(([report]) => report)))
} else {
  const { createNode } = await import('nodosum')
  const node = await createNode(JSON.parse(process.argv[2] as string))
  process.send?.({ id: node.id, adminUrl: node.adminUrl })
}
