/** Certificates and CRLs made by the openssl program, which is also the oracle for their validity. */
import { execFileSync, spawnSync } from 'node:child_process'
import { generateKeyPairSync, X509Certificate } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { requirePrograms } from '../../../tools/test-support/src/system-programs.ts'

export interface Certificate {
  readonly file: string
  readonly pem: string
  readonly keyPem: string
  readonly serialNumber: string
  /** This certificate and its intermediates, without the root. */
  readonly chainPem: string
  readonly rootPem: string
  /** The openssl arguments with which this CA signs. */
  readonly signing: readonly string[]
}

export interface CertificatePlan {
  readonly subject?: string | undefined
  readonly keyPem?: string | undefined
  readonly days?: number
  readonly signing?: readonly string[] | undefined
  /** Lines of an openssl extension section. */
  readonly extensions?: readonly string[]
}

const pkcs8 = { type: 'pkcs8', format: 'pem' } as const
const rsaKeys = new Map<string, string>()

/** Returns the same key for each type, because RSA keys are slow to generate. */
export function rsaKey(type: 'rsa' | 'rsa-pss'): string {
  const pem =
    rsaKeys.get(type) ??
    generateKeyPairSync(type as 'rsa', { modulusLength: 2_048 })
      .privateKey.export(pkcs8)
      .toString()
  rsaKeys.set(type, pem)
  return pem
}

export function pssSigning(digest: string, salt: string): string[] {
  return [`-${digest}`, '-sigopt', 'rsa_padding_mode:pss', '-sigopt', `rsa_pss_saltlen:${salt}`]
}

export function derChainOf({ chainPem }: Certificate): Uint8Array[] {
  return chainPem.split(/(?=-----BEGIN)/).map((pem) => new X509Certificate(pem).raw)
}

export class OpensslPki {
  #directory: string | undefined
  #files = 0

  constructor() {
    requirePrograms('openssl')
  }

  authority(name: string, issuer?: Certificate, plan: CertificatePlan = {}): Certificate {
    const usage = ['basicConstraints=critical,CA:true', 'keyUsage=critical,keyCertSign,cRLSign']
    return this.#issue(name, issuer, plan, usage)
  }

  /** Issues the certificate of a node of the cluster "shop". */
  node(
    id: string,
    issuer: Certificate,
    plan: CertificatePlan & { readonly names?: string | undefined } = {},
  ): Certificate {
    const names = [`URI:spiffe://eu.example.com/nodosum/shop/${id}`, plan.names ?? []].flat()
    const usage = [`subjectAltName=${names}`, 'extendedKeyUsage=serverAuth,clientAuth']
    return this.#issue(id, issuer, plan, usage)
  }

  /** Returns a CRL as PEM. */
  crl(issuer: Certificate, revoked: readonly Certificate[]): string {
    const rows = revoked.map(
      ({ serialNumber }) => `R\t491231000000Z\t200101000000Z\t${serialNumber}\tunknown\t/CN=x\n`,
    )
    const database = this.write(rows.join('')).replaceAll('\\', '/')
    const config = this.write(`[own]\ndatabase=${database}\ndefault_md=sha256\n`)
    const [digest = '-sha256', ...options] = issuer.signing
    return openssl(
      ...['ca', '-gencrl', '-config', config, '-name', 'own', '-crldays', '1'],
      ...['-cert', issuer.file, '-keyfile', issuer.file, '-md', digest.slice(1), ...options],
    )
  }

  /** Returns the verdict of `openssl verify`. With CRLs, every CA of the chain needs one. */
  verifies({ file, chainPem, rootPem }: Certificate, crls?: string): boolean {
    const trust = ['-trusted', this.write(rootPem), '-untrusted', this.write(chainPem)]
    const lists = crls === undefined ? [] : ['-crl_check_all', '-CRLfile', this.write(crls)]
    const { status, stderr } = spawnSync('openssl', [
      'verify',
      '-auth_level',
      '2',
      ...trust,
      ...lists,
      file,
    ])
    if (status !== 0 && !stderr.includes('verification failed')) throw new Error(String(stderr))
    return status === 0
  }

  /** Writes a new file and returns its path. */
  write(text: string): string {
    this.#directory ??= mkdtempSync(join(tmpdir(), 'nodosum-pki-'))
    const file = join(this.#directory, String(this.#files++))
    writeFileSync(file, text)
    return file
  }

  remove(): void {
    if (this.#directory !== undefined) rmSync(this.#directory, { recursive: true })
  }

  #issue(
    name: string,
    issuer: Certificate | undefined,
    {
      subject = `/CN=${name}`,
      keyPem = newKey(),
      days = 2,
      signing = [],
      extensions = [],
    }: CertificatePlan,
    usage: readonly string[],
  ): Certificate {
    const config = this.write(['[own]', ...usage, ...extensions].join('\n'))
    const pem = openssl(
      ...['req', '-x509', '-config', config, '-extensions', 'own', '-key', this.write(keyPem)],
      ...['-subj', subject, '-days', String(days)],
      ...(issuer ? ['-CA', issuer.file, '-CAkey', issuer.file, ...issuer.signing] : signing),
    )
    return {
      file: this.write(pem + keyPem),
      pem,
      keyPem,
      serialNumber: new X509Certificate(pem).serialNumber,
      chainPem: issuer === undefined ? '' : pem + issuer.chainPem,
      rootPem: issuer?.rootPem ?? pem,
      signing,
    }
  }
}

function newKey(): string {
  return generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export(pkcs8).toString()
}

function openssl(...words: string[]): string {
  return execFileSync('openssl', words, { stdio: 'pipe', encoding: 'utf8' })
}
