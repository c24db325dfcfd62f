/** A topic, or some of its partitions. */
export interface TopicScope {
  readonly topic: string
  /** An empty list means all partitions. */
  readonly partitions: readonly number[]
}
