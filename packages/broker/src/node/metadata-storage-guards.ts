import type { MetadataStorage } from '@ottla/controller'
import type { Part } from '@ottla/platform'
import { type LogManager, replaceFile, StorageError, storageErrorOf } from '@ottla/storage'

/** How long a start tolerates a full disk, in case another process is about to delete a file. */
const START_GRACE_MS = 10_000
const PROBE_INTERVAL_MS = 1_000
const PROBE_FILE = '.space-probe'

/**
 * Aborts a start that cannot store metadata, which would otherwise wait forever. Returns the function that stops
 * watching.
 */
export function abortStartWithoutStorage(storage: MetadataStorage, start: AbortController): () => void {
  return storage.watch(START_GRACE_MS, (cause) => {
    const told = cause instanceof StorageError ? `${cause.clientMessage} (${cause.message})` : cause.message
    const message = `the node cannot start, because it cannot store the metadata log: ${told}`
    start.abort(new StorageError(cause instanceof StorageError ? cause.kind : 'io', message, { cause }))
  })
}

/**
 * Detects when a full metadata disk has space again, by writing a small file. This is needed on a quorum's only voter,
 * which drops a change that it cannot write instead of retrying it. Without the probe, no write would ever succeed,
 * because the node would stay unready and receive no further requests.
 */
export function probeForRoom(storage: MetadataStorage, logs: LogManager, isOnlyVoter: () => boolean): Part {
  const { disk } = logs
  const { path } = logs.directories[0]!
  let isProbing = false
  let endWatch = () => {}
  const probe = async () => {
    const { failure } = storage
    isProbing = failure instanceof StorageError && failure.isTransient
    if (!isProbing) return
    try {
      if (isOnlyVoter()) {
        await replaceFile(disk, path, PROBE_FILE, ' '.repeat(4096))
        await disk.remove(`${path}/${PROBE_FILE}`)
        if (storage.failure === failure) storage.report(undefined)
      }
    } catch (error) {
      storage.report(storageErrorOf(error, `write ${path}/${PROBE_FILE}`))
    }
    logs.later(PROBE_INTERVAL_MS, probe)
  }
  return {
    name: 'probe for room',
    async start() {
      endWatch = storage.watch(PROBE_INTERVAL_MS, () => {
        if (isProbing) return
        isProbing = true
        logs.later(0, probe)
      })
    },
    stop: async () => endWatch(),
  }
}
