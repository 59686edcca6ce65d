/** For Nodosum's own packages. Nothing here is covered by the compatibility promises. */

export { PostgresSurvey } from './postgres/postgres-survey.ts'
export { StoreWait } from './postgres/store-wait.ts'
