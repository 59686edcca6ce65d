/** A Node that is too old. Its user must be told which version Nodosum needs. */
import { join } from 'node:path'
import type { Project } from './project.ts'

const report = 'catch((error) => console.log(error.code, error.message))'
const start = `createNode({ cluster: 'shop', profile: 'development' }).${report}`
const programs = {
  'old.mjs': `import { createNode } from 'nodosum'\n${start}`,
  'old.cjs': `const { createNode } = require('nodosum')\n${start}`,
  'old-test.mjs': `import { createTestCluster } from 'nodosum/testing'\ncreateTestCluster().${report}`,
}

export class OldNode {
  readonly #home: Project
  readonly #version: string
  #installed: Promise<void> | undefined

  /** @param home an empty npm project. Node is installed there on first use, so a clone never downloads it. */
  constructor(version: string, home: Project) {
    this.#version = version
    this.#home = home
  }

  /** The folder of the `node` binary. */
  async #folder(): Promise<string> {
    this.#installed ??= this.#home.install(`node@${this.#version}`)
    await this.#installed
    return join(this.#home.folder, 'node_modules/node/bin')
  }

  /** @throws unless an install from the git URL fails and names the version it needs */
  async checkGitRefusal(project: Project, url: string): Promise<void> {
    const output = await project.installOn(await this.#folder(), url).catch(String)
    if (!output?.includes(`Nodosum needs Node 26 or newer; this is v${this.#version}`)) {
      throw new Error(
        `the install on Node ${this.#version} did not name the version it needs:\n${output}`,
      )
    }
  }

  /** @throws unless the library and the CLI that are installed in the project name the version they need */
  async checkRefusals(project: Project): Promise<void> {
    const node = join(await this.#folder(), 'node')
    const version = this.#version
    const requirement = `needs Node 26 or newer; this is v${version}`
    const expected = `ERR_NODOSUM_CONFIG_INVALID Nodosum ${requirement}\n`
    for (const [file, text] of Object.entries(programs)) {
      project.write(file, text)
      const output = await project.run(node, file)
      if (output !== expected) throw new Error(`${file} on Node ${version} printed:\n${output}`)
    }
    const cli = await project.run(node, 'node_modules/.bin/nodosum', 'status').catch(String)
    if (!cli.endsWith(`exit 78\nnodosum ${requirement}`)) {
      throw new Error(`the CLI on Node ${version} did not name the version it needs:\n${cli}`)
    }
  }
}
