/** The titles of the `membership` check's problems that explain the failures of members. */
export const splitTitle = 'The cluster is split'
export const crashLoopTitle = 'Processes keep crashing'

export function explainsFailures(title: string): boolean {
  return title === splitTitle || title === crashLoopTitle
}
