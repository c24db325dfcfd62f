import type { StoreRequest } from './store-request.ts'

export interface PageEntry {
  /** The serialized key, by which the entries of several partitions are merged. Empty if the order is unspecified. */
  readonly sortKey: string
  readonly json: string
}

/**
 * One page of a query result: its first entries, up to the request's limit. Instances send pages to each other as JSON.
 */
export interface Page {
  readonly entries: readonly PageEntry[]
  readonly isTruncated: boolean
  /** True if some entries came from a standby or a restoring task. */
  readonly isStale: boolean
}

export const EMPTY_PAGE: Page = { entries: [], isTruncated: false, isStale: false }

const PAGE_CHARACTERS_MAX = 16 * 1024 * 1024

export function takePage(all: Iterable<PageEntry>, limit: number, isStale: boolean): Page {
  const entries: PageEntry[] = []
  let characters = 0
  for (const entry of all) {
    if (entries.length === limit || characters > PAGE_CHARACTERS_MAX) return { entries, isTruncated: true, isStale }
    entries.push(entry)
    characters += entry.json.length
  }
  return { entries, isTruncated: false, isStale }
}

/**
 * Merges two partial query results, and keeps the first `limit` entries. The merged result has no gaps: a truncated
 * input has `limit` entries by itself, so the merged result never extends beyond that input's last entry.
 */
export function mergePages(a: Page, b: Page, { order, limit }: StoreRequest): Page {
  const sign = order === 'descending' ? -1 : 1
  const sorted = [...a.entries, ...b.entries].sort(
    (x, y) => sign * (Number(x.sortKey > y.sortKey) - Number(x.sortKey < y.sortKey)),
  )
  const page = takePage(sorted, limit, a.isStale || b.isStale)
  return { ...page, isTruncated: page.isTruncated || a.isTruncated || b.isTruncated }
}

export function pageToJson({ entries, isTruncated, isStale }: Page, isCatchingUp = false): string {
  const mark = isCatchingUp ? ',"isCatchingUp":true' : ''
  return `{"entries":[${entries.map(({ json }) => json).join(',')}],"isTruncated":${isTruncated},"isStale":${isStale}${mark}}`
}
