/** nodemon restarts a program with SIGUSR2. Programs also use that signal to reopen logs or to write a report. */

const ownListeners = new WeakSet<object>()

/**
 * Calls back on a SIGUSR2 that would otherwise have ended the process.
 *
 * @returns a function that removes the listener
 */
export function onRestartSignal(callback: (signal: NodeJS.Signals) => void): () => void {
  const release = (): void => void process.removeListener('SIGUSR2', listener)
  const listener = (): void => {
    if (process.listeners('SIGUSR2').every((one) => ownListeners.has(one))) callback('SIGUSR2')
    // Libraries such as signal-exit end the process only if they find no other listener, so ours goes first.
    else release()
  }
  ownListeners.add(listener)
  if (process.platform !== 'win32') process.prependListener('SIGUSR2', listener)
  return release
}
