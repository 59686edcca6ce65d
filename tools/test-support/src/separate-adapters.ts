/**
 * Pages import the adapters as the all-in-one package exports them. In the workspace and among the
 * separate packages, the same entries belong to `@nodosum/adapters`.
 */
export function withSeparateAdapters(program: string): string {
  return program.replaceAll("from 'nodosum/adapters/", "from '@nodosum/adapters/")
}
