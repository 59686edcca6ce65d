import type { z } from 'zod'

/** Loads zod on the first call. */
declare function loadZod(): typeof z

export = loadZod
