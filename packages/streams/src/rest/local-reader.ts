import { HttpError } from '@ottla/http-server'
import type { Entries } from '../query/entries.ts'
import {
  keyQuery,
  multiVersionedKeyQuery,
  rangeQuery,
  timestampedKeyQuery,
  timestampedRangeQuery,
  versionedKeyQuery,
  windowRangeQuery,
} from '../query/queries.ts'
import { runQuery } from '../query/state-query.ts'
import type { InstanceView } from '../runtime/instance-view.ts'
import type { StateStore } from '../state/state-store.ts'
import { entryToJson } from './entry-json.ts'
import { EMPTY_PAGE, mergePages, type Page, type PageEntry, takePage } from './page.ts'
import { keyBytesOf, type StoreRequest } from './store-request.ts'

/** Reads partitions on this instance. Fails with 503 unless all of them are available. */
export function readLocally(view: InstanceView, request: StoreRequest, partitions: readonly number[]): Page {
  const query = { type: 'HttpQuery', run: (store: StateStore) => entriesOf(store, request) }
  const { partitionResults } = runQuery(view, {
    store: request.store.name,
    query,
    partitions,
    requireActive: !request.isStale,
  })
  let page = EMPTY_PAGE
  for (const answer of partitionResults.values()) {
    if (!answer.isSuccess) {
      throw answer.cause ?? new HttpError(answer.failureReason === 'DOES_NOT_EXIST' ? 400 : 503, answer.failureMessage)
    }
    const isStale = answer.executionInfo.role === 'standby' || answer.executionInfo.role === 'restoring'
    page = mergePages(page, takePage(toPageEntries(answer.result, request), request.limit, isStale), request)
  }
  return page
}

function entriesOf(store: StateStore, request: StoreRequest): Entries<unknown, unknown> | undefined {
  const { key, lower, upper, order, fromMs, toMs, asOf } = request
  const range = { key, lower, upper, order, fromMs, toMs }
  const { kind, hasTimestamps } = request.store
  if (kind === 'window' || kind === 'session') return windowRangeQuery(range).run(store)
  if (key === undefined) return (hasTimestamps ? timestampedRangeQuery(range) : rangeQuery(range)).run(store)
  if ((fromMs ?? toMs) !== undefined)
    return multiVersionedKeyQuery(key, range)
      .run(store)
      ?.map((version) => [key, version])
  const newest = hasTimestamps ? timestampedKeyQuery(key) : keyQuery(key)
  const entry = (kind === 'versioned' ? versionedKeyQuery(key, { asOf }) : newest).run(store)
  return entry === null ? [] : [[key, entry]]
}

function* toPageEntries(entries: Entries<unknown, unknown>, { store }: StoreRequest): Iterable<PageEntry> {
  for (const [key, entry] of entries) {
    yield { sortKey: store.kind === 'keyValue' ? keyBytesOf(store, key) : '', json: entryToJson(store, { key, entry }) }
  }
}
