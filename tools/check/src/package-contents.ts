import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { bundledPackages } from './bundled-code.ts'
import { installedWith } from './installed-packages.ts'
import { isAcceptedLicence } from './rules/licences.ts'

/** The limit for `nodosum` with its dependencies. It leaves room for features, and catches accidents. */
const installedMaxBytes = 30_000_000

/** The size of a built package with its dependencies. Native binaries differ by platform and do not count. */
export function installedBytes(folder: string): number {
  return installedWith(folder)
    .filter(({ manifest }) => manifest.os === undefined)
    .map((one) =>
      // Of a workspace package, only `dist` is published.
      bytesIn(one.folder.includes('node_modules') ? one.folder : join(one.folder, 'dist')),
    )
    .reduce((sum, bytes) => sum + bytes, 0)
}

export function sizeProblems(bytes: number): string[] {
  if (bytes <= installedMaxBytes) return []
  return [
    `the installed nodosum has ${megabytes(bytes)}, and the limit is ${megabytes(installedMaxBytes)}; ` +
      'look for a dependency that has grown, or for code that was bundled by accident',
  ]
}

export function megabytes(bytes: number): string {
  return `${(bytes / 1_000_000).toFixed(1)} MB`
}

/** Bundled third-party code needs a permissive licence, and its licence text in `dist`. */
export function bundledLicenceProblems(folder: string): string[] {
  const texts = readdirSync(join(folder, 'dist'))
    .filter((file) => !/\.(js|ts|map)$/.test(file))
    .map((file) => words(readFileSync(join(folder, 'dist', file), 'utf8')))
  return bundledPackages(folder).flatMap(({ name, version, licence, folder: source }) => {
    if (!isAcceptedLicence(licence)) return [`bundles ${name}@${version}, licence: ${licence}`]
    const own = readdirSync(source).find((file) => /^(licen[cs]e|copying)/i.test(file))
    if (own === undefined) return [`bundles ${name}@${version}, which has no licence text`]
    const text = words(readFileSync(join(source, own), 'utf8'))
    if (texts.some((one) => one.includes(text))) return []
    return [`bundles ${name}@${version}; copy the text of its ${own} into a file in dist`]
  })
}

function words(text: string): string {
  return text.split(/\s+/).join(' ').trim()
}

function bytesIn(folder: string): number {
  return readdirSync(folder, { withFileTypes: true }).reduce((sum, entry) => {
    const path = join(folder, entry.name)
    if (entry.isDirectory()) return entry.name === 'node_modules' ? sum : sum + bytesIn(path)
    return entry.isFile() ? sum + statSync(path).size : sum
  }, 0)
}
