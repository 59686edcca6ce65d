import { isNodeId } from '@nodosum/kernel'
import { defineOptions, duration, type OptionTable, lazyZod as z } from '@nodosum/kernel/options'
import type { ZodType } from 'zod'

/** Maximum number of entries in a manual revocation list. For more, use a CRL. */
const entriesMax = 10_000
/** Maximum number of files and URLs in `crl`. */
const listsMax = 16

const serialNumber = z
  .string()
  .regex(/^[0-9A-Fa-f: ]{1,96}$/, 'must be hexadecimal, as openssl x509 -noout -serial prints it')

const nodeId = z
  .string()
  .refine(isNodeId, 'must be a node id: 1 to 64 characters of A-Z a-z 0-9 . _ -')

const entries = {
  serialNumbers: z
    .array(serialNumber)
    .max(entriesMax)
    .optional()
    .describe(
      'The hexadecimal serial numbers of revoked certificates. The node may rejoin with a new certificate.',
    ),
  nodeIds: z
    .array(nodeId)
    .max(entriesMax)
    .optional()
    .describe('The ids of nodes that are revoked, whichever certificate they use.'),
  uris: z
    .array(z.string().min(1).max(2_048))
    .max(entriesMax)
    .optional()
    .describe('Revoked certificate URIs, such as spiffe://example.com/nodosum/shop/shop-3.'),
}

export const revokedOptions: ZodType<RevokedConfig, RevokedOptions> = z.strictObject({
  ...entries,
  file: z
    .string()
    .optional()
    .describe('A JSON file with serialNumbers, nodeIds and uris. It is reloaded when it changes.'),
  crl: z
    .array(z.string().min(1))
    .max(listsMax)
    .optional()
    .describe(
      'Revocation lists of your CA (RFC 5280), in PEM or DER: http and https URLs, or paths, which are reloaded when they change.',
    ),
  crlEveryMs: duration({
    default: 60_000,
    min: 1_000,
    max: 86_400_000,
    description: 'How often the URLs in crl are polled.',
  }),
})

/** The certificates and nodes to reject, even if they would otherwise be trusted. */
export interface RevokedOptions {
  /**
   * The hexadecimal serial numbers of revoked certificates, as `openssl x509 -noout -serial` prints them. The
   * node may rejoin with a new certificate.
   */
  readonly serialNumbers?: readonly string[] | undefined
  /** The ids of nodes that are revoked, whichever certificate they use. */
  readonly nodeIds?: readonly string[] | undefined
  /** Revoked certificate URIs, such as `spiffe://example.com/nodosum/shop/shop-3`. */
  readonly uris?: readonly string[] | undefined
  /** A JSON file with `serialNumbers`, `nodeIds` and `uris`. It is reloaded when it changes. */
  readonly file?: string | undefined
  /**
   * Revocation lists of your CA (RFC 5280), in PEM or DER: `http` and `https` URLs, or paths, which are
   * reloaded when they change.
   */
  readonly crl?: readonly string[] | undefined
  /** How often the URLs in `crl` are polled. Default: 60,000. */
  readonly crlEveryMs?: number | undefined
}

/** The JSON content of `revoked.file`. */
export type RevokedEntries = Pick<RevokedOptions, 'serialNumbers' | 'nodeIds' | 'uris'>

export const revokedEntries: OptionTable<RevokedEntries> = defineOptions({
  name: 'revoked.file',
  schema: z.strictObject(entries),
})

export type RevokedConfig = RevokedOptions & { readonly crlEveryMs: number }
