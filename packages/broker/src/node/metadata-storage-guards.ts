import type { BrokerLifecycle, MetadataStorage } from '@ottla/controller'
import { type Logger, noteSituation, type Part } from '@ottla/platform'
import { type LogManager, replaceFile, StorageError, storageErrorOf } from '@ottla/storage'
import type { SocketServer } from '../server/socket-server.ts'
import type { Cluster } from './cluster.ts'

/** How long a start tolerates a full disk, in case another process is about to delete a file. */
const START_GRACE_MS = 10_000
/**
 * How long writes to the metadata log must keep failing before the broker is suspended. A single failed write must not
 * move all its partition leaderships.
 */
const SUSPEND_AFTER_MS = 2_000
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

export interface SuspensionOptions {
  readonly storage: MetadataStorage
  readonly cluster: Pick<Cluster, 'metadata' | 'isOnlyVoter'>
  readonly logger: Logger
  readonly brokerId: number
  readonly server: Pick<SocketServer, 'suspend' | 'resume'>
  readonly registration: Pick<BrokerLifecycle, 'setFenced'>
}

/**
 * Suspends a broker that cannot store metadata. Its stale metadata image would keep naming it as leader and
 * coordinator, so it closes its connections and asks to be fenced. To clients and other brokers it is down. Retention
 * keeps running and may free space.
 *
 * The broker resumes once its own image shows it as fenced, because that image no longer names it as the leader of
 * partitions that have moved. Returns the function that stops watching.
 */
export function suspendWithoutStorage(options: SuspensionOptions): () => void {
  const { storage, cluster, logger, brokerId, server, registration } = options
  const { metadata } = cluster
  let isSuspended = false
  const suspend = (error: Error) => {
    if (isSuspended || cluster.isOnlyVoter) return
    noteSituation('broker-cannot-store-metadata')
    isSuspended = true
    logger.error({ error }, 'the broker cannot store metadata; it serves no clients until it can')
    server.suspend('the broker cannot store metadata')
    registration.setFenced(true)
  }
  const resumeIfCurrent = () => {
    if (!isSuspended || storage.failure !== undefined || metadata.image.brokers.get(brokerId)?.isFenced !== true) return
    isSuspended = false
    logger.info({}, 'the broker can store metadata again and serves clients')
    server.resume()
    registration.setFenced(false)
  }
  const endStorageWatch = storage.watch(SUSPEND_AFTER_MS, suspend, resumeIfCurrent)
  const endImageWatch = metadata.onMoved(resumeIfCurrent)
  return () => {
    endStorageWatch()
    endImageWatch()
  }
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
