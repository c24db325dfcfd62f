import type { MetadataLogParts } from '@ottla/metadata/log'
import { type Logger, type Platform, rateLimited } from '@ottla/platform'
import { errorCodes, type UnknownTag } from '@ottla/protocol'
import { fetchApi, voteApi } from '@ottla/protocol/messages'
import { BatchView } from '@ottla/protocol/record'
import type { QuorumTransport } from '@ottla/raft'
import { readTextFile, replaceFile, storageErrorOf } from '@ottla/storage'

const FILE_NAME = 'quorum-origin'
const ORIGIN_TAG = 10_001
const ERROR_INTERVAL_MS = 60_000
const OTHER_QUORUM =
  'another node belongs to a different quorum. If it has the same cluster id, controllers with empty disks have formed ' +
  'a new quorum: stop them, erase their metadata directories, and start them one at a time'

/**
 * Identifies a quorum by the checksum of its first committed batch. Empty controllers can form a second quorum with
 * the same cluster id. Its epochs and offsets start again, so Raft cannot tell the two logs apart and would mix them.
 * Fetch and Vote requests therefore carry the origin. A node that does not know its origin accepts any.
 */
export class QuorumOrigin {
  readonly #files: MetadataLogParts
  readonly #logger: Logger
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
    this.#origin = text?.match(/^(\d+) \1\n$/)?.[1]
  }

  get isKnown(): boolean {
    return this.#origin !== undefined
  }

  /** Call this when any record is committed, which shows that the first one is. */
  noteCommit(): void {
    if (this.#origin === undefined) this.#learning ??= this.#learn()
  }

  async idle(): Promise<void> {
    await this.#learning
  }

  /** Whether a request comes from a node of another quorum, which is also logged. */
  isForeign({ unknownTags }: { readonly unknownTags?: readonly UnknownTag[] }): boolean {
    const bytes = unknownTags?.find(({ tag }) => tag === ORIGIN_TAG)?.bytes
    if (bytes === undefined || this.#origin === undefined || Buffer.from(this.#origin).equals(bytes)) return false
    this.#logger.error({ origin: this.#origin }, OTHER_QUORUM)
    return true
  }

  /** Returns a transport that adds the origin to requests. */
  sendingOn(transport: QuorumTransport): QuorumTransport {
    return {
      send: async (to, api, request, timeoutMs) => {
        const origin = api.key === fetchApi.key || api.key === voteApi.key ? this.#origin : undefined
        if (origin === undefined) return transport.send(to, api, request, timeoutMs)
        const unknownTags = [{ tag: ORIGIN_TAG, bytes: Buffer.from(origin) }]
        const response = await transport.send(to, api, { ...request, unknownTags }, timeoutMs)
        const { errorCode } = response as { readonly errorCode: number }
        if (errorCode === errorCodes.INCONSISTENT_CLUSTER_ID) this.#logger.error({ origin, ...to }, OTHER_QUORUM)
        return response
      },
    }
  }

  async #learn(): Promise<void> {
    const { disk, log } = this.#files
    const read = await log.read({ offset: 0, maxBytes: 1, minOneBatch: true, upTo: 'log-end' })
    const [first] = read.chunks
    if (first === undefined) return
    this.#origin = String(new BatchView(first).crc >>> 0)
    read.release()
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
