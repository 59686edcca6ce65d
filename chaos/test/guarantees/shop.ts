import * as nodosum from 'nodosum'
import { contractsOf, eventsOf } from './application.ts'

export const { shop, vault } = contractsOf(nodosum)

export const { placed } = eventsOf(nodosum)

/** 200 messages with this padding exceed a lane's handler slots, window and buffer. */
export const padding = 'x'.repeat(8_192)
