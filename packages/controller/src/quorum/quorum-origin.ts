import type { MetadataLogParts } from '@ottla/metadata/log'
import { type Logger, type Platform, rateLimited } from '@ottla/platform'
import { errorCodes, type UnknownTag } from '@ottla/protocol'
import { fetchApi, fetchSnapshotApi, voteApi } from '@ottla/protocol/messages'
import { BatchView } from '@ottla/protocol/record'
import type { QuorumTransport } from '@ottla/raft'
import { readTextFile, replaceFile, storageErrorOf } from '@ottla/storage'

const FILE_NAME = 'quorum-origin'
const ORIGIN_TAG = 10_001
const LATER_BATCH_TAG = 10_002
const CHECKSUMS_MAX = 10_000
const ERROR_INTERVAL_MS = 60_000
const OTHER_QUORUM =
  'another node belongs to a different quorum. If it has the same cluster id, controllers with empty disks have formed ' +
  'a new quorum: stop them, erase their metadata directories, and start them one at a time'
const UNCONFIRMED_QUORUM =
  "replacing this node's metadata with the snapshot of a leader that cannot confirm its quorum. If controllers with " +
  'empty disks have formed a new quorum, back up the other old nodes before you start them'

/**
 * Identifies a quorum by the checksum of its first committed batch. Empty controllers can form a second quorum with
 * the same cluster id. Its epochs and offsets start again, so Raft cannot tell the two logs apart and would mix them.
 * Fetch and Vote requests therefore carry the origin. A node that does not know its origin accepts any.
 *
 * A node whose log no longer has the first batch names a later committed one instead, as `CHECKSUM@OFFSET`. Nodes need
 * not agree on that batch, because the receiver looks it up in its own log.
 */
export class QuorumOrigin {
  readonly #files: MetadataLogParts
  readonly #logger: Logger
  /** The checksums of the batches that other nodes have named, by offset. */
  readonly #checksums = new Map<number, string>()
  #origin: string | undefined
  #learning: Promise<void> | undefined

  constructor(files: MetadataLogParts, { logger, clock }: Pick<Platform, 'clock' | 'logger'>) {
    this.#files = files
    this.#logger = rateLimited(logger, clock, ERROR_INTERVAL_MS)
  }

  async load(): Promise<void> {
    const { disk, log } = this.#files
    // The file of an emptied log describes nothing. The origin is stored twice, so that damage is noticed.
    const text = log.logEndOffset > 0 ? await readTextFile(disk, `${log.path}/${FILE_NAME}`) : undefined
    this.#origin = text?.match(/^(\d+(?:@\d+)?) \1\n$/)?.[1]
  }

  get isKnown(): boolean {
    return this.#origin !== undefined
  }

  /** Call this when any record is committed, which shows that the first one is. */
  noteCommit(batches: Uint8Array): void {
    if (this.#origin === undefined) this.#learning ??= this.#learn(new BatchView(batches))
  }

  async idle(): Promise<void> {
    await this.#learning
  }

  /**
   * Whether a request comes from a node of another quorum, which is also logged. Below `comparableEnd`, this log must
   * equal the committed records of the sender.
   */
  isForeign(
    { unknownTags }: { readonly unknownTags?: readonly UnknownTag[] },
    comparableEnd: () => number,
  ): boolean | Promise<boolean> {
    const bytes = unknownTags?.find(({ tag }) => tag === ORIGIN_TAG || tag === LATER_BATCH_TAG)?.bytes
    if (bytes === undefined) return false
    const [checksum, at] = Buffer.from(bytes).toString().split('@', 2)
    const differsFrom = (own: string | undefined) => {
      if (own === undefined || own === checksum) return false
      this.#logger.error({ origin: this.#origin }, OTHER_QUORUM)
      return true
    }
    if (at === undefined) return !this.#origin?.includes('@') && differsFrom(this.#origin)
    const offset = Number.parseInt(at, 10)
    const isReadable = offset >= this.#files.log.logStartOffset && offset < comparableEnd()
    const known = this.#checksums.get(offset)
    return known === undefined && isReadable ? this.#readChecksum(offset).then(differsFrom) : differsFrom(known)
  }

  /** Returns a transport that adds the origin to requests. */
  sendingOn(transport: QuorumTransport): QuorumTransport {
    return {
      send: async (to, api, request, timeoutMs) => {
        // A leader that sends a snapshot has deleted the later batch too, so it has accepted this node unchecked.
        if (api.key === fetchSnapshotApi.key && this.#origin?.includes('@'))
          this.#logger.warn({ origin: this.#origin, ...to }, UNCONFIRMED_QUORUM)
        const origin = api.key === fetchApi.key || api.key === voteApi.key ? this.#origin : undefined
        if (origin === undefined) return transport.send(to, api, request, timeoutMs)
        const unknownTags = [{ tag: origin.includes('@') ? LATER_BATCH_TAG : ORIGIN_TAG, bytes: Buffer.from(origin) }]
        const response = await transport.send(to, api, { ...request, unknownTags }, timeoutMs)
        const { errorCode } = response as { readonly errorCode: number }
        if (errorCode === errorCodes.INCONSISTENT_CLUSTER_ID) this.#logger.error({ origin, ...to }, OTHER_QUORUM)
        return response
      },
    }
  }

  async #readChecksum(offset: number): Promise<string | undefined> {
    const read = await this.#files.log.read({ offset, maxBytes: 1, minOneBatch: true, upTo: 'log-end' })
    const [first] = read.chunks
    if (first === undefined) return undefined
    const batch = new BatchView(first)
    // Damage in this log must not make a node of the same quorum look foreign.
    const checksum = batch.isCrcValid() ? String(batch.crc >>> 0) : undefined
    read.release()
    if (this.#checksums.size >= CHECKSUMS_MAX) this.#checksums.clear()
    if (checksum !== undefined) this.#checksums.set(offset, checksum)
    return checksum
  }

  async #learn({ crc, baseOffset }: BatchView): Promise<void> {
    const { disk, log } = this.#files
    this.#origin = (await this.#readChecksum(0)) ?? `${crc >>> 0}@${baseOffset}`
    try {
      await replaceFile(disk, log.path, FILE_NAME, `${this.#origin} ${this.#origin}\n`)
    } catch (cause) {
      this.#logger.warn(
        { error: storageErrorOf(cause, `write ${FILE_NAME}`) },
        'quorum-origin is left for the next start',
      )
    }
  }
}
