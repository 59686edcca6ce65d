/** A second subscriber. It has its own contract, so that slow mail delays no receipt. */
import { contract, job } from 'nodosum'
import { placed } from './events.ts'

export const mail = contract('mail', { confirm: job({ on: placed }) })

export const mailWorker = mail.implement({
  confirm: ({ user, sku }) => console.log(`Confirmed ${sku} to ${user}`),
})
