import { hash } from 'node:crypto'
import { extname } from 'node:path'

const types: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.woff2': 'font/woff2',
  '.svg': 'image/svg+xml',
  '.txt': 'text/plain; charset=utf-8',
}

const start = 'index.html'

/** Adds the final slash if the assets cannot load without it. Behind a proxy that changes the path, only the browser knows. */
const slashScript = `{
const { pathname, search, hash, origin } = location
const folder = new URL('.', document.querySelector('script[src$="page.js"]').src).pathname
if (![folder, folder + 'index.html', folder.slice(0, -1)].includes(pathname) && !pathname.endsWith('/'))
  location.replace(origin + pathname + '/' + search + hash)
}`

/** The content security policy's source for the page's only inline script. */
export const inlineScriptSource: string = `'sha256-${hash('sha256', slashScript, 'base64')}'`

/** Serves the dashboard's static files, which it loads on first use. */
export class PageFiles {
  #files: ReadonlyMap<string, Uint8Array<ArrayBuffer>> | undefined

  /** @param files default: those of the built dashboard */
  constructor(files?: ReadonlyMap<string, Uint8Array<ArrayBuffer>>) {
    this.#files = files
  }

  /**
   * Resolves with null if there is no such file.
   *
   * @param name a bare file name; empty for the index page
   * @param folder the last segment of the page's URL; empty if the URL ends with a slash
   */
  async read(name: string, folder = ''): Promise<Response | null> {
    this.#files ??= await (await import('./page-contents.ts')).readPageContents()
    const file = name === '' ? start : name
    const bytes = this.#files.get(file)
    if (bytes === undefined) return null
    const type = types[extname(file)] ?? 'application/octet-stream'
    // File names do not change between releases, so browsers must revalidate.
    const headers = { 'Content-Type': type, 'Cache-Control': 'no-cache' }
    return new Response(name === '' ? indexPage(bytes, folder) : bytes, { headers })
  }
}

function indexPage(bytes: Uint8Array, folder: string): string {
  const escaped = folder.replaceAll(/[^\w%.~-]/g, (sign) => `&#${sign.charCodeAt(0)};`)
  return new TextDecoder()
    .decode(bytes)
    .replaceAll(/ (?:href|src)="/g, (opening) =>
      folder === '' ? opening : `${opening}./${escaped}/`,
    )
    .replace('</head>', () => `<script>${slashScript}</script></head>`)
}
