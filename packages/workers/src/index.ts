export type { Worker } from './adapters/worker.ts'
export type { WorkerConfig } from './adapters/worker-resources.ts'
export { startWorker } from './start-worker.ts'
