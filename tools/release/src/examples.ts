/** Extracts the install commands and programs of Markdown pages. */
import { allSnippetsOf, isPart, type Snippet } from '../../check/src/snippets.ts'
import type { SourceTree } from '../../check/src/source-tree.ts'
import { type ServerName, serverNames } from './servers.ts'

export interface Example extends Snippet {
  /**
   * `ends`: exits by itself. `serves`: runs until it gets a signal. `asks`: needs arguments that only the
   * page explains.
   */
  readonly kind: 'ends' | 'serves' | 'asks'
}

export interface Page {
  readonly file: string
  /** The arguments of each `npm install`, such as `--save-dev` and names of packages. */
  readonly installs: readonly (readonly string[])[]
  /** The environment that the page tells the reader to export. */
  readonly variables: Readonly<Record<string, string>>
  /** The servers that the page tells the reader to start. */
  readonly servers: readonly ServerName[]
  readonly examples: readonly Example[]
}

/** Every page that shows a program. */
export function pagesOf(tree: SourceTree): Page[] {
  const programs = allSnippetsOf(tree).filter(({ code }) => !isPart(code))
  const files = [...new Set(programs.map(({ file }) => file))]
  return files.map((file) => ({
    file,
    installs: installsOf(withInstallation(tree, file)),
    variables: variablesOf(withInstallation(tree, file)),
    servers: serversOf(tree.read(file)),
    examples: programs
      .filter((program) => program.file === file)
      .map((program) => ({ ...program, kind: kindOf(program.code) })),
  }))
}

/**
 * Installation is shown once, and other pages link to it. Returns a page with the commands that its link
 * stands for. A page about single layers gets only those that it names, which proves that they suffice.
 */
export function withInstallation(tree: SourceTree, file: string): string {
  const page = tree.read(file)
  const layers = /^The examples need (.+)\. \[.*installation\.md#single-layers\)/m.exec(page)?.[1]
  if (layers !== undefined) {
    const names = [...layers.matchAll(/`(.+?)`/g)].map(([, name]) => name)
    return `npm install ${names.join(' ')}\n${page}`
  }
  if (!page.includes('installation.md#install)')) return page
  const installation = tree.read('docs/start/installation.md')
  const commands = /^## Install\n.*?^```sh\n(.*?)^```$/ms.exec(installation)?.[1]
  if (commands === undefined) throw new Error('the section "Install" has no commands')
  return commands + page
}

/** A git URL becomes the package's name, because the caller decides where the package comes from. */
export function installsOf(page: string): string[][] {
  return [...page.matchAll(/^npm install (.+)$/gm)].map(([, words = '']) =>
    words
      .replace(/@git\+\S+/, '')
      .replace(/--allow-git=\S+/, '')
      .trim()
      .split(/\s+/),
  )
}

export function variablesOf(page: string): Record<string, string> {
  const lines = page.matchAll(/^export ([A-Z_]+)=(\w+)$/gm)
  return {
    // This command sets the profile for its programs.
    ...(/^npx nodosum dev /m.test(page) && { NODOSUM_PROFILE: 'development' }),
    ...Object.fromEntries([...lines].map(([, name = '', value = '']) => [name, value])),
  }
}

function serversOf(page: string): ServerName[] {
  return serverNames.filter((name) => new RegExp(`^${name}\\b`, 'm').test(page))
}

function kindOf(code: string): Example['kind'] {
  if (/\bprocess\.argv\b/.test(code)) return 'asks'
  return /\bcloseOnSignals\(/.test(code) ? 'serves' : 'ends'
}
