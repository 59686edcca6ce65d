/** Builds and runs a Dockerfile without a container engine: each stage is a separate root directory. */
import {
  copyFileSync,
  cpSync,
  globSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  symlinkSync,
} from 'node:fs'
import { basename, join } from 'node:path'
import {
  MissingFromSystem,
  pathOf,
  requireNamespaces,
  requirePrograms,
} from '../../test-support/src/system-programs.ts'
import { outputOf, type Program, start } from './child-process.ts'

type Variables = Readonly<Record<string, string>>

/** The current state of a Dockerfile stage. */
export interface Image {
  readonly root: string
  directory: string
  user: string
  variables: Variables
  command: readonly string[]
}

/** The user ids in the official Node.js images. */
const userIds: Variables = { root: '0', node: '1000' }

/** `unshare` ignores SIGTERM. This script forwards it to PID 1, as a container engine does. */
const withSignals =
  '"$@" & engine=$!; trap \'pkill -TERM -P $engine\' TERM; wait $engine; wait $engine'

/** Installs a minimal Debian of the release `suite` in the folder `root`. */
export async function makeDebian(root: string, suite: string): Promise<void> {
  if (process.getuid?.() !== 0) throw new MissingFromSystem('only root may run debootstrap')
  requirePrograms('debootstrap')
  requireNamespaces('processes')
  // Node.js links to libatomic.
  const flags = ['--variant=minbase', '--include=libatomic1']
  await outputOf('debootstrap', [...flags, suite, root], { cwd: '/' })
}

/** Creates a stand-in for `node:26-slim`: minimal Debian, this Node.js and npm, and the user `node`. */
export async function makeBase(root: string): Promise<void> {
  requirePrograms('pgrep')
  await makeDebian(root, 'bookworm')
  const local = join(root, 'usr/local')
  copyFileSync(process.execPath, join(local, 'bin/node'))
  const npm = join(realpathSync(pathOf('npm') ?? 'npm'), '../..')
  cpSync(npm, join(local, 'lib/npm'), { recursive: true })
  symlinkSync('../lib/npm/bin/npm-cli.js', join(local, 'bin/npm'))
  await runIn(stageAt(root, {}), `useradd --create-home --uid ${userIds.node} node`)
}

/**
 * Executes a Dockerfile and resolves to its last stage.
 *
 * @param where `base` is the root for every FROM, `context` the source of COPY, `folder` the parent of the
 * stages
 */
export async function buildImage(
  dockerfile: string,
  where: { readonly base: string; readonly context: string; readonly folder: string },
  variables: Variables,
): Promise<Image> {
  const [, ...texts] = readFileSync(dockerfile, 'utf8').split(/^FROM /m)
  const roots = new Map<string, string>()
  let image: Image | undefined
  mkdirSync(where.folder, { recursive: true })
  for (const text of texts) {
    const [from = '', ...steps] = text.trim().split('\n')
    const name = from.split(' AS ')[1] ?? 'last'
    image = stageAt(join(where.folder, name), variables)
    roots.set(`--from=${name}`, image.root)
    await outputOf('cp', ['-a', where.base, image.root], { cwd: '/' })
    for (const step of steps) await follow(step, image, (flag) => roots.get(flag) ?? where.context)
  }
  if (image === undefined) throw new Error(`${dockerfile} has no FROM`)
  return image
}

/** Starts an image's command as PID 1, on the host network. */
export function startContainer(image: Image, variables: Variables): Program {
  const inside = unshare({ ...image, variables: { ...image.variables, ...variables } })
  return start('sh', ['-c', withSignals, 'sh', 'unshare', ...inside, ...image.command], {
    cwd: '/',
  })
}

async function follow(
  step: string,
  image: Image,
  sourceOf: (flag: string) => string,
): Promise<void> {
  const [instruction, ...words] = step.split(' ')
  const rest = words.join(' ')
  switch (instruction) {
    case 'WORKDIR':
      image.directory = rest
      mkdirSync(join(image.root, rest), { recursive: true })
      return
    case 'ENV':
      image.variables = { ...image.variables, ...Object.fromEntries([rest.split('=')]) }
      return
    case 'COPY':
      return copy(words, sourceOf(words[0] ?? ''), join(image.root, image.directory))
    case 'RUN':
      return runIn(image, rest)
    case 'USER':
      image.user = rest
      return
    case 'CMD':
      image.command = JSON.parse(rest) as string[]
      return
    // These instructions are metadata and change no file.
    case 'VOLUME':
    case 'EXPOSE':
      return
    default:
      throw new Error(`unsupported instruction: ${step}`)
  }
}

function copy(words: readonly string[], from: string, into: string): void {
  const paths = words.filter((word) => !word.startsWith('--'))
  const target = paths.pop() ?? ''
  // As in Docker, a pattern may match nothing.
  const sources = paths.flatMap((path) =>
    path.includes('*') ? globSync(path, { cwd: from }) : path,
  )
  for (const path of sources) {
    const to = join(into, target, target.endsWith('/') ? basename(path) : '')
    cpSync(join(from, path), to, { recursive: true, verbatimSymlinks: true })
  }
}

function stageAt(root: string, variables: Variables): Image {
  const PATH = '/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'
  return { root, directory: '/', user: 'root', variables: { PATH, ...variables }, command: [] }
}

async function runIn(image: Image, script: string): Promise<void> {
  await outputOf('unshare', [...unshare(image), 'sh', '-ec', script], { cwd: '/' })
}

/** The `unshare` arguments before the command. The host's environment is not inherited. */
function unshare({ root, directory, user, variables }: Image): string[] {
  const id = userIds[user] ?? user
  return [
    ...['--pid', '--fork', '--kill-child', '--mount-proc', `--root=${root}`, `--wd=${directory}`],
    ...[`--setuid=${id}`, `--setgid=${id}`, '/usr/bin/env', '-i'],
    ...Object.entries(variables).map(([name, value]) => `${name}=${value}`),
  ]
}
