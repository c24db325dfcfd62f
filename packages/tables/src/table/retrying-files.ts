import { backoffAfter, type Clock, OUTAGE_BACKOFF } from '@ottla/platform'
import { RemoteStorageError } from '@ottla/tiered-storage'
import type { TableFiles } from '../files/table-files.ts'

const ATTEMPTS_MAX = 4

/** Retries failed requests briefly, so that a commit of a thousand files survives a store that fails now and then. */
export function withRetries(files: TableFiles, clock: Clock, signal: AbortSignal): TableFiles {
  async function retry<Result>(request: () => Promise<Result>): Promise<Result> {
    for (let attempt = 1; ; attempt++) {
      signal.throwIfAborted()
      try {
        return await request()
      } catch (error) {
        if (attempt === ATTEMPTS_MAX || !(error instanceof RemoteStorageError && error.kind === 'unavailable'))
          throw error
        await clock.sleep(backoffAfter(attempt, OUTAGE_BACKOFF))
      }
    }
  }
  return {
    put: (path, content) => retry(() => files.put(path, content)),
    get: (path, range) => retry(() => files.get(path, range)),
    delete: (path) => retry(() => files.delete(path)),
    list: (prefix) => files.list(prefix, signal),
  }
}

export async function readIfPresent(files: TableFiles, path: string): Promise<Uint8Array | undefined> {
  try {
    return await files.get(path)
  } catch (error) {
    if (error instanceof RemoteStorageError && error.kind === 'not-found') return undefined
    throw error
  }
}
