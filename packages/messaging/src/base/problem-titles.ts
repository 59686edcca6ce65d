/** The titles of the problems that callers report when an application does not serve their requests. */
export function requestProblemTitles(
  application: string,
): Record<'failing' | 'failingOnSome' | 'unanswered', string> {
  return {
    failing: `Requests to ${application} are failing`,
    failingOnSome: `Requests to ${application} fail on some nodes`,
    unanswered: `Requests to ${application} get no replies`,
  }
}
