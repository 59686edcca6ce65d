import { z } from 'zod'

/** The name of a user, a room or a product. */
export const Name = z.string().regex(/^[\w-]{1,40}$/)
