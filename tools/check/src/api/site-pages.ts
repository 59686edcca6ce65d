/** The layers' API pages are not committed, so other pages link to them on the docs site. */

const site = 'https://nodosum.github.io/nodosum/'

/** Whether git ignores the page, which is generated when the site is built. */
export function isSiteOnly(file: string): boolean {
  return /^docs\/api\/(?!nodosum\.md$).*\.md$/.test(file)
}

/** @param file a page of docs/, relative to the repository */
export function siteUrlOf(file: string): string {
  return file.replace(/^docs\/(.*)\.md$/, `${site}$1.html`)
}

/** Returns the source of an API page on the site, or undefined for any other URL. */
export function apiPageAt(url: string): string | undefined {
  if (!url.startsWith(`${site}api/`)) return undefined
  return `docs/${url.slice(site.length).replace(/\.html$/, '')}.md`
}
