import { z } from 'zod'

/** The name of a user, a room or a product. */
export const Name = z.string().regex(/^[\w-]{1,40}$/)
export const User = z.object({ user: Name })
export const Product = z.object({ sku: Name })
export const Item = z.object({ user: Name, sku: Name })
export const Cart = z.array(Name)
export const Price = z.object({ cents: z.int32().positive() })
