/** The default of the option `pingMs`. */
export const defaultPingMs = 5_000
