/** The build points the other packages' imports of zod here. Nothing here is covered by the compatibility promises. */
export { z } from 'zod'
