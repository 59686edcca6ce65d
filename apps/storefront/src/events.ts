import { event } from 'nodosum'
import { Item } from './schemas.ts'

export const placed = event('orders.placed', { payload: Item })
