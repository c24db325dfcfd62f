import { update } from './state.ts'

export type Params = Readonly<Record<string, string | number | boolean | undefined>>

/** The prefix of all URLs of the cluster that this page shows. It is empty for the console's first cluster. */
export const basePath = /^\/clusters\/[^/]+/.exec(location.pathname)?.[0] ?? ''

/** Returns the path of the current view, without the cluster's prefix. */
export function viewPath(): string {
  return location.pathname.slice(basePath.length)
}

/** Returns a URL in the current cluster. Names go in the query string, because a group may be called `..` or `a/b`. */
export function href(path: string, params: Params = {}): string {
  const given = Object.entries(params).filter(([, value]) => value !== undefined && value !== '' && value !== false)
  const query = new URLSearchParams(given.map(([name, value]) => [name, String(value)])).toString()
  return basePath + (query === '' ? path : `${path}?${query}`)
}

export function param(name: string): string {
  return new URLSearchParams(location.search).get(name) ?? ''
}

export function params(...names: string[]): Record<string, string> {
  return Object.fromEntries(names.map((name) => [name, param(name)]))
}

/** Returns the current URL with some parameters changed. */
export function here(changes: Params): string {
  return href(viewPath(), { ...Object.fromEntries(new URLSearchParams(location.search)), ...changes })
}

export function go(address: string, how: 'push' | 'replace' = 'push'): void {
  const before = location.pathname
  history[how === 'push' ? 'pushState' : 'replaceState'](null, '', address)
  update()
  if (before === location.pathname) return
  scrollTo(0, 0)
  document.querySelector('main')?.focus({ preventScroll: true })
}

/** Follows internal links without reloading the page. */
export function followLink(event: MouseEvent): void {
  const link = (event.target as Element).closest('a')
  const isPlain = !(event.ctrlKey || event.metaKey || event.shiftKey || event.altKey || event.defaultPrevented)
  if (!link || !isPlain || link.origin !== location.origin) return
  if (/^\/(api|oidc)\//.test(link.pathname.slice(basePath.length))) return
  event.preventDefault()
  go(link.href)
}

export const topicHref = (name: string, more?: Params) => href('/topic', { name, ...more })
export const groupHref = (id: string) => href('/group', { id })
