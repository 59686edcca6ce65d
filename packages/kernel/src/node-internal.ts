/** For Nodosum's own packages. Nothing here is covered by the compatibility promises. */
export {
  attemptAbortOf,
  attemptAbortReason,
  isTimeoutReason,
  overdueReason,
} from './adapters/abort-reasons.ts'
export { type DecodedText, decodeText } from './adapters/decode-text.ts'
export { withEnvironment } from './adapters/environment.ts'
export { guardedLogger } from './adapters/guarded-logger.ts'
export { type HttpRequest, type HttpResponse, httpRequest } from './adapters/http-request.ts'
export { jsonLogger } from './adapters/json-logger.ts'
export { parsedCertificates } from './adapters/parsed-certificates.ts'
export { newPolledController, withLinkedSignal } from './adapters/polled-signal.ts'
export { processIsAlive } from './adapters/process-is-alive.ts'
export { pidNamespace, processStartTime } from './adapters/process-start-time.ts'
export { readSecret } from './adapters/read-secret.ts'
export { readSmallFile, readSmallFileSync } from './adapters/read-small-file.ts'
export { inRootContext } from './adapters/root-context.ts'
export { storeFailed } from './adapters/store-failed.ts'
export { syncFileData } from './adapters/sync-file.ts'
export { adaptWinston } from './adapters/winston-logger.ts'
export { withoutTracing } from './adapters/without-tracing.ts'
export { writeFileAtomic, writeSynced } from './adapters/write-file-atomic.ts'
