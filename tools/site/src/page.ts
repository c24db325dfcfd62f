import type { SearchEntry } from './search.ts'

/** The content of one page, without the header and navigation that all pages share. */
export interface Page {
  /** The path of the HTML file, relative to the root of the site. */
  url: string
  title: string
  html: string
  /** The headings for the page's table of contents. */
  headings: Heading[]
  entries: SearchEntry[]
  /** The repository path of the file that the page was built from. */
  source?: string
  /** The URL of the page that lists this one. The navigation highlights it if this page has no item of its own. */
  parent?: string
}

export interface Heading {
  level: number
  id: string
  text: string
}

/** Returns a relative link from one page to another, so that the site works under any base path and from disk. */
export function linkTo(fromUrl: string, toUrl: string): string {
  const [path = '', ...anchor] = toUrl.split('#')
  const encoded = path.split('/').map(encodeURIComponent).join('/')
  return ['../'.repeat(fromUrl.split('/').length - 1) + encoded, ...anchor].join('#')
}

export function escapeHtml(value: string): string {
  return value.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;')
}

/** Returns the link that lets a reader copy the address of a heading. */
export function permalink(id: string): string {
  return `<a class="permalink" href="#${escapeHtml(id)}" aria-label="Link to this section"></a>`
}
