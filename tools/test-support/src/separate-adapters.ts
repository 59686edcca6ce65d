/** Pages import the adapters through `nodosum`, which in the workspace cannot reach `@nodosum/adapters`. */
export function withSeparateAdapters(program: string): string {
  return program.replaceAll("from 'nodosum/adapters/", "from '@nodosum/adapters/")
}
