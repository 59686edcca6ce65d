import type { Logger } from '@nodosum/kernel'

export interface RecordingLogger extends Logger {
  readonly lines: Record<string, unknown>[]
}

export function recordingLogger(): RecordingLogger {
  const lines: RecordingLogger['lines'] = []
  const at =
    (level: string): Logger['warn'] =>
    (fields, message) =>
      void lines.push({ ...fields, level, message })
  const logger: RecordingLogger = {
    lines,
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    child: () => logger,
  }
  return logger
}
