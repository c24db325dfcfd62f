import { type PartitionLog, type ReadOptions, ReadResult } from '@ottla/storage'
import { failedProduce } from '../failed-produce.ts'
import type { ProduceResult } from '../replicas.ts'

export interface AppendWait {
  /** Undefined once the append has ended. */
  resolve: ((result: ProduceResult) => void) | undefined
}

/**
 * The appends and reads of one partition that wait for the disk. If it stalls, they would hold their memory and block
 * the later responses of their connections.
 */
export class DiskWaits {
  readonly #log: PartitionLog
  /** Appends mostly end in order, so they need no costly `Set`. */
  readonly #appends: AppendWait[] = []
  readonly #reads = new Set<(result: ReadResult) => void>()

  constructor(log: PartitionLog) {
    this.#log = log
  }

  addAppend(resolve: (result: ProduceResult) => void): AppendWait {
    const wait = { resolve }
    this.#appends.push(wait)
    return wait
  }

  endAppend(wait: AppendWait): void {
    wait.resolve = undefined
    while (this.#appends.length > 0 && this.#appends[0]?.resolve === undefined) this.#appends.shift()
  }

  read(options: ReadOptions): Promise<ReadResult> {
    return new Promise((resolve, reject) => {
      this.#reads.add(resolve)
      this.#log
        .read(options)
        .then((result) => (this.#reads.delete(resolve) ? resolve(result) : result.release()), reject)
    })
  }

  failAll(): void {
    // The write may still land, so the error must leave its outcome open.
    for (const { resolve } of this.#appends.splice(0)) resolve?.(failedProduce('REQUEST_TIMED_OUT'))
    for (const resolve of this.#reads) resolve(new ReadResult(this.#log, { errorName: 'KAFKA_STORAGE_ERROR' }))
    this.#reads.clear()
  }
}
