import { useUpRepartitionNumbers } from '../graph/repartition.ts'
import { partitionedByKey, type StreamPart } from './stream-part.ts'

/** The build-time state of a grouped stream. */
export class StreamGroup<K, V> {
  readonly part: StreamPart<K, V>
  /** The name of the repartition topic, if the user chose one. */
  readonly name: string | undefined
  #keyed: StreamPart<K, V> | undefined

  constructor(part: StreamPart<K, V>, name: string | undefined) {
    this.part = part
    this.name = name
  }

  /**
   * Returns the stream partitioned by key for an aggregate. A named repartition topic is shared by all aggregates of
   * the group.
   */
  partitionedFor(store: string): StreamPart<K, V> {
    const { part, name } = this
    if (name === undefined || this.#keyed === undefined) this.#keyed = partitionedByKey(part, name ?? store)
    else if (part.isRekeyed) useUpRepartitionNumbers(part.graph)
    return this.#keyed
  }
}
