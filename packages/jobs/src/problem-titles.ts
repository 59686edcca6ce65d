/** The titles of the health problems that other problems name as their effects. */

export function backlogTitle(application: string): string {
  return `Jobs of ${application} are waiting too long`
}

export function failingHandlerTitle(application: string, method: string | null): string {
  return `The handler of ${method === null ? application : `${application}/${method}`} is failing`
}

export function stuckJobsTitle(application: string): string {
  return `Jobs of ${application} are stuck`
}

export function failingJobsTitle(application: string): string {
  return `Jobs of ${application} are failing`
}
