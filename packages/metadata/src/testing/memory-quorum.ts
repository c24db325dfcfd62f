import { AssertionError, assert } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import type { AppendEnd, QuorumAppend, QuorumListener } from '@ottla/raft'
import type { MemoryMetadataLog } from './memory-metadata-log.ts'

const COMMITTED: AppendEnd = { kind: 'committed' }

/** A single-node quorum on an in-memory log, for tests. A record is committed once it is appended and flushed. */
export class MemoryQuorum {
  readonly epoch: number
  readonly #log: MemoryMetadataLog
  #listener!: QuorumListener
  #failure: KafkaError | undefined

  constructor(log: MemoryMetadataLog) {
    this.#log = log
    this.epoch = log.lastEpoch + 1
  }

  start(listener: QuorumListener): void {
    this.#listener = listener
    listener.becameLeader(this.epoch)
  }

  get nextOffset(): number {
    return this.#log.endOffset
  }

  async append({ epoch, baseOffset, batches }: QuorumAppend): Promise<AppendEnd> {
    if (this.#failure !== undefined) return { kind: 'refused', error: this.#failure }
    assert(epoch === this.epoch, `append in epoch ${epoch}, not ${this.epoch}`)
    assert(baseOffset === this.nextOffset, `append at ${baseOffset}, not ${this.nextOffset}`)
    if (batches.length === 0) return COMMITTED
    try {
      await this.#log.append(batches)
    } catch (error) {
      return { kind: 'refused', error: storageError(error) }
    }
    try {
      await this.#log.flush()
    } catch (error) {
      this.#failure = storageError(error)
      this.#listener.resigned(this.#failure)
      return { kind: 'unknown', error: this.#failure }
    }
    this.#listener.committed(batches)
    return COMMITTED
  }
}

function storageError(cause: unknown): KafkaError {
  if (cause instanceof AssertionError) throw cause
  return new KafkaError('KAFKA_STORAGE_ERROR', undefined, { cause })
}
