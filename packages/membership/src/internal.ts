/** For Nodosum's own packages. Nothing here is covered by the compatibility promises. */

export {
  type ClientGreeting,
  type ClientRefusal,
  clientRefusal,
} from './driver/client-admission.ts'
export { ClientMembership } from './driver/client-membership.ts'
export { serveMemberList } from './driver/member-list.ts'
