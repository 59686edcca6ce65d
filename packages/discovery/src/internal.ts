/** For Nodosum's own packages. Nothing here is covered by the compatibility promises. */
export { ForeignMembers } from './foreign-members.ts'
export { Outsiders } from './outsiders.ts'
