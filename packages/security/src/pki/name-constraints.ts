/** Name constraints (RFC 5280, section 4.2.1.10), matched as OpenSSL matches them. */
import { isConsumed, listItemsMax, printableAscii, uriNameTag } from '../core/certificate-fields.ts'
import { type DerElement, DerReader, derTags } from '../core/der-reader.ts'
import { quote } from '../core/leaf-policy.ts'
import { canonicalName, lowerAscii, readDistinguishedName } from './distinguished-name.ts'
import type { ParsedCertificate } from './parsed-certificate.ts'

/** A name of a certificate, or the base of a subtree. */
interface Name {
  /** The number of the GeneralName choice. */
  readonly form: number
  /** The comparable text. Undefined if the name is malformed or its form is unsupported. */
  readonly value: string | undefined
}

interface Constraints {
  readonly permitted: readonly Name[]
  readonly excluded: readonly Name[]
}

const tags = { email: 0x81, dns: 0x82, directory: 0xa4, uri: uriNameTag, ip: 0x87 } as const
const forms = { email: 1, dns: 2, directory: 4, uri: 6, ip: 7 } as const
const commonNameId = '2.5.4.3'
const emailAddressId = '1.2.840.113549.1.9.1'
/** Maximum number of names times subtrees for one certificate and one CA. */
const comparisonsMax = 16_384
const hostLabel = /^\w([\w-]*\w)?$/
const uriHost = /^[a-z][a-z\d+.-]*:\/\/([\w.-]*[\w-])(?::\d+)?(?:\/|$)/

/**
 * Checks the certificates below a CA against its name constraints.
 *
 * @param below leaf first
 * @returns a problem that completes "the CA …", or undefined
 */
export function checkNameConstraints(
  authority: ParsedCertificate,
  below: readonly ParsedCertificate[],
): string | undefined {
  const der = authority.fields.names.constraints
  if (der === undefined) return undefined
  const constraints = readConstraints(der)
  if (constraints === undefined) return 'has malformed or unsupported name constraints (2.5.29.30)'
  const subtrees = constraints.permitted.length + constraints.excluded.length
  for (const [depth, certificate] of below.entries()) {
    // A CA may certify its own next key, although its own name is outside its constraints.
    if (depth > 0 && certificate.selfIssued) continue
    const names = namesOf(certificate, depth === 0)
    if (names.length * subtrees > comparisonsMax) {
      return `has name constraints that need more than ${comparisonsMax} comparisons`
    }
    const name = names.find((one) => !isAllowed(one, constraints))
    if (name !== undefined) {
      return `has name constraints that do not allow ${describe(name)} of ${certificate.label}`
    }
  }
  return undefined
}

function isAllowed({ form, value }: Name, constraints: Constraints): boolean {
  const permitted = constraints.permitted.filter((base) => base.form === form)
  const excluded = constraints.excluded.filter((base) => base.form === form)
  if (permitted.length + excluded.length === 0) return true
  // Fail closed if the name or an exclusion cannot be compared.
  if (value === undefined || excluded.some((base) => base.value === undefined)) return false
  const contains = (base: Name) => base.value !== undefined && isWithin(form, value, base.value)
  return (permitted.length === 0 || permitted.some(contains)) && !excluded.some(contains)
}

function isWithin(form: number, name: string, base: string): boolean {
  if (form === forms.directory) return name.startsWith(base)
  if (form === forms.ip) return isInNetwork(Buffer.from(name, 'hex'), Buffer.from(base, 'hex'))
  if (base.startsWith('.')) return name.endsWith(base)
  // Without a leading dot, only a DNS constraint includes subdomains.
  if (form === forms.dns) return base === '' || name === base || name.endsWith(`.${base}`)
  if (form === forms.uri || base.indexOf('@') > 0) return name === base
  return name.endsWith(base.startsWith('@') ? base : `@${base}`)
}

/** @param network an address followed by its mask */
function isInNetwork(address: Buffer, network: Buffer): boolean {
  const matches = (byte: number, at: number): boolean =>
    ((byte ^ network.readUInt8(at)) & network.readUInt8(address.length + at)) === 0
  return network.length === 2 * address.length && address.every(matches)
}

function readConstraints(der: Uint8Array): Constraints | undefined {
  const outer = new DerReader(der)
  const lists = outer.enter(derTags.sequence)
  const [permitted, excluded] = [0xa0, 0xa1].map((tag) =>
    lists.peekTag() === tag ? readSubtrees(lists.enter(tag)) : [],
  )
  if (!permitted || !excluded || !isConsumed(lists) || !isConsumed(outer)) return undefined
  return permitted.length + excluded.length === 0 ? undefined : { permitted, excluded }
}

function readSubtrees(list: DerReader): Name[] | undefined {
  const bases: Name[] = []
  do {
    const subtree = list.enter(derTags.sequence)
    bases.push(readName(subtree.next(), 'base'))
    // Anything after the base is a minimum or maximum, which RFC 5280 forbids.
    if (!isConsumed(subtree) || bases.length > listItemsMax) return undefined
  } while (!list.atEnd)
  return bases
}

function namesOf({ fields }: ParsedCertificate, isLeaf: boolean): Name[] {
  const names = fields.names.alternatives.map((name) => readName(name, 'name'))
  const checksCommonName = isLeaf && !names.some(({ form }) => form === forms.dns)
  const subject = readDistinguishedName(fields.names.subject)
  if (subject === undefined) {
    const hidden = [forms.directory, forms.email, ...(checksCommonName ? [forms.dns] : [])]
    return [...names, ...hidden.map((form) => ({ form, value: undefined }))]
  }
  if (subject.length > 0) names.push({ form: forms.directory, value: canonicalName(subject) })
  for (const { id, text } of subject.flat()) {
    const content = Buffer.from(text)
    if (id === emailAddressId) names.push(readName({ tag: tags.email, content }, 'name'))
    // TLS checks such a common name too, so a node must not start with one that its peers would reject.
    if (id === commonNameId && checksCommonName && isHostName(text)) {
      names.push(readName({ tag: tags.dns, content }, 'name'))
    }
  }
  return names
}

function isHostName(text: string): boolean {
  return text.includes('.') && text.split('.').every((label) => hostLabel.test(label))
}

type Encoded = Pick<DerElement, 'tag' | 'content'>

function readName(name: Encoded, role: 'name' | 'base'): Name {
  return { form: name.tag & 0x1f, value: comparableOf(name, role) }
}

function comparableOf({ tag, content }: Encoded, role: 'name' | 'base'): string | undefined {
  if (tag === tags.directory) {
    const name = readDistinguishedName(content)
    return name && canonicalName(name)
  }
  if (tag === tags.ip) {
    const bytes = role === 'base' ? content.length / 2 : content.length
    return bytes === 4 || bytes === 16 ? Buffer.from(content).toString('hex') : undefined
  }
  const text = printableAscii(content)
  if (text === undefined) return undefined
  const lower = lowerAscii(text)
  if (tag === tags.dns) return lower
  if (tag === tags.uri) return role === 'base' ? lower : uriHost.exec(lower)?.[1]
  // The local part of a mailbox is case-sensitive.
  const hostAt = text.lastIndexOf('@') + 1
  if (tag !== tags.email || (hostAt === 0 && role === 'name')) return undefined
  return text.slice(0, hostAt) + lower.slice(hostAt)
}

function describe({ form, value }: Name): string {
  if (value === undefined) return 'a malformed or unsupported name'
  if (form === forms.directory) return 'the subject or a directory name'
  if (form === forms.ip) return 'an IP address'
  return `the ${form === forms.uri ? 'URI host' : 'name'} ${quote(value)}`
}
