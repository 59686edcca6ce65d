import * as nodosum from 'nodosum'
import { contractsOf, eventsOf } from './application.ts'

export const { shop, vault } = contractsOf(nodosum)

const events = eventsOf(nodosum)
export const placed = events.placed as NonNullable<typeof events.placed>

/** 200 messages with this padding exceed a lane's handler slots, window and buffer. */
export const padding = 'x'.repeat(8_192)
