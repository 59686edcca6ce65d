import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Spec, Validation } from '@cyclonedx/cyclonedx-library'
import { beforeAll, describe, expect, it } from 'vitest'
import manifest from '../../../packages/messaging/package.json' with { type: 'json' }
import { makeSboms } from '../src/make-sboms.ts'
import { SourceTree } from '../src/source-tree.ts'

const root = join(import.meta.dirname, '../../..')

interface Sbom {
  readonly metadata: { readonly component: { readonly purl: string } }
  readonly components: readonly { readonly purl: string; readonly scope?: string }[]
  readonly dependencies: readonly { readonly ref: string; readonly dependsOn?: readonly string[] }[]
}

const version = manifest.devDependencies.valibot

/** The SBOMs of this checkout, as if messaging bundled valibot. */
async function sboms(): Promise<Map<string, string>> {
  const folder = mkdtempSync(join(tmpdir(), 'nodosum-sbom-'))
  try {
    const valibot = { name: 'valibot', version, licence: 'MIT', folder: '' }
    const files = await makeSboms(folder, new Map([['@nodosum/messaging', [valibot]]]))
    return new Map(
      files.map((file) => {
        const text = readFileSync(file, 'utf8')
        return [(JSON.parse(text) as Sbom).metadata.component.purl.replace(/@[^@]*$/, ''), text]
      }),
    )
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

describe('the SBOM of each package', () => {
  let texts: Map<string, string>
  beforeAll(async () => {
    texts = await sboms()
  })
  const sbomOf = (name: string): Sbom => JSON.parse(texts.get(`pkg:npm/${name}`) ?? '') as Sbom
  const partsOf = (name: string): string[] => sbomOf(name).components.map(({ purl }) => purl)

  it('is valid CycloneDX', async () => {
    expect(texts.size).toBe(new SourceTree(root).published.length)
    const validator = new Validation.JsonStrictValidator(Spec.Version.v1dot7)
    for (const text of texts.values()) expect(await validator.validate(text)).toBeNull()
  })

  it('lists production dependencies, and no devDependencies', () => {
    const parts = partsOf('nodosum').join('\n')
    expect(parts).toContain('pkg:npm/%40nodosum/kernel@')
    expect(parts).toContain('pkg:npm/%40hono/node-server@')
    expect(parts).not.toContain('pkg:npm/express@')
    expect(partsOf('%40nodosum/testkit').join('\n')).not.toContain('%40matrixai')
  })

  it('lists bundled code, also that of dependencies', () => {
    const valibot = `pkg:npm/valibot@${version}`
    for (const name of ['nodosum', '%40nodosum/messaging']) {
      const { components, dependencies } = sbomOf(name)
      expect(components).toContainEqual(
        expect.objectContaining({ purl: valibot, scope: 'required' }),
      )
      const users = dependencies.filter(({ dependsOn }) => dependsOn?.includes(valibot))
      expect(users.map(({ ref }) => ref)).toEqual([
        expect.stringMatching('^pkg:npm/%40nodosum/messaging@'),
      ])
    }
    expect(partsOf('%40nodosum/streams')).not.toContain(valibot)
  })
})
