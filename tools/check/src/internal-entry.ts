/** Whether an entry, such as `@nodosum/store/internal`, is only for Nodosum's own packages and promises nothing. */
export const isInternalEntry = (name: string): boolean => name.endsWith('/internal')
