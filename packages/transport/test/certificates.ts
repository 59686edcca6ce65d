import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { TransportCredentials } from '@nodosum/transport'
import { requirePrograms } from '../../../tools/test-support/src/system-programs.ts'

/** Real certificates, made with openssl in a temporary directory. */
export interface Certificates {
  /** Chains to the common CA and trusts it. */
  issue(uri: string): TransportCredentials
  /** Chains to the common CA through an intermediate that must be presented with the leaf. */
  issueByIntermediate(uri: string): TransportCredentials
  /** Chains to the common CA, but has expired. */
  issueExpired(uri: string): TransportCredentials
  /** Chains to a CA that no other node trusts; trusts the common CA. */
  issueByStranger(uri: string): TransportCredentials
  readonly caPem: string
  remove(): void
}

/** Every key type that a node may use, as arguments of `openssl genpkey`. */
const keyTypes = {
  'P-256': ['EC', 'ec_paramgen_curve:P-256'],
  'P-384': ['EC', 'ec_paramgen_curve:P-384'],
  'P-521': ['EC', 'ec_paramgen_curve:P-521'],
  'RSA 2048': ['RSA', 'rsa_keygen_bits:2048'],
  Ed25519: ['ED25519'],
} as const

export type KeyType = keyof typeof keyTypes

export const allKeyTypes = Object.keys(keyTypes) as KeyType[]

type Authority = 'common' | 'intermediate' | 'stranger'

const ended = ['-startdate', '20250101000000Z', '-enddate', '20250201000000Z']

/** @param keyType the type of all keys, including the CAs' */
export function makeCertificates(keyType: KeyType = 'P-256'): Certificates {
  requirePrograms('openssl')
  const directory = mkdtempSync(join(tmpdir(), 'nodosum-certificates-'))
  const openssl = (...args: string[]): string =>
    execFileSync('openssl', args, { cwd: directory, encoding: 'utf8', stdio: 'pipe' })
  const read = (file: string): string => readFileSync(join(directory, file), 'utf8')
  const write = (file: string, lines: string[]): void =>
    writeFileSync(join(directory, file), lines.map((line) => `${line}\n`).join(''))
  let count = 0

  const makeKey = (name: string): void => {
    const [algorithm, option] = keyTypes[keyType]
    const options = option === undefined ? [] : ['-pkeyopt', option]
    openssl('genpkey', '-algorithm', algorithm, ...options, '-out', `${name}.key`)
  }
  const makeAuthority = (name: Authority): void => {
    makeKey(name)
    const subject = ['-subj', `/CN=${name}`, '-days', '2']
    openssl('req', '-x509', '-new', '-key', `${name}.key`, ...subject, '-out', `${name}.crt`)
  }
  const sign = (authority: Authority, name: string, extensions: string[], dates: string[]) => {
    openssl('req', '-new', '-key', `${name}.key`, '-subj', `/CN=${name}`, '-out', `${name}.csr`)
    write(`${name}.ext`, extensions)
    const signer = ['-cert', `${authority}.crt`, '-keyfile', `${authority}.key`]
    const files = ['-in', `${name}.csr`, '-extfile', `${name}.ext`, '-out', `${name}.crt`]
    openssl('ca', '-batch', '-config', 'ca.cnf', ...signer, '-notext', ...files, ...dates)
  }
  const issue = (
    authority: Authority,
    uri: string,
    dates = ['-days', '1'],
  ): TransportCredentials => {
    count += 1
    const name = `leaf${count}`
    makeKey(name)
    const usages = [
      'keyUsage=critical,digitalSignature',
      'extendedKeyUsage=serverAuth,clientAuth',
      'basicConstraints=CA:FALSE',
    ]
    sign(authority, name, [`subjectAltName=URI:${uri}`, ...usages], dates)
    const between = authority === 'intermediate' ? read('intermediate.crt') : ''
    return {
      certificatePem: read(`${name}.crt`) + between,
      keyPem: read(`${name}.key`),
      caPem: read('common.crt'),
    }
  }

  write('index.txt', [])
  write('serial', ['1000'])
  write('ca.cnf', [
    '[ca]',
    'default_ca=d',
    '[d]',
    'database=./index.txt',
    'new_certs_dir=.',
    'serial=./serial',
    'default_md=default',
    'policy=p',
    'unique_subject=no',
    '[p]',
    'commonName=supplied',
  ])
  makeAuthority('common')
  makeAuthority('stranger')
  makeKey('intermediate')
  const mayIssue = ['basicConstraints=critical,CA:TRUE', 'keyUsage=critical,keyCertSign']
  sign('common', 'intermediate', mayIssue, ['-days', '1'])
  return {
    issue: (uri) => issue('common', uri),
    issueByIntermediate: (uri) => issue('intermediate', uri),
    issueExpired: (uri) => issue('common', uri, ended),
    issueByStranger: (uri) => issue('stranger', uri),
    caPem: read('common.crt'),
    remove: () => rmSync(directory, { recursive: true, force: true }),
  }
}
