import type { TopicPartitions } from '../types/messages.ts'

export interface TopicsToPause {
  readonly topic: string
  /** Defaults to all partitions, including those assigned later. */
  readonly partitions?: readonly number[] | undefined
}

interface PausedTopic {
  readonly isWhole: boolean
  /** The partitions whose pause state differs from the topic's. */
  readonly exceptions: ReadonlySet<number>
}

/** The partitions that the application has paused, whether or not they are currently assigned. */
export class PausedPartitions {
  readonly #topics = new Map<string, PausedTopic>()

  pause(topics: readonly TopicsToPause[]): void {
    for (const one of topics) this.#set(one, true)
  }

  resume(topics: readonly TopicsToPause[]): void {
    for (const one of topics) this.#set(one, false)
  }

  has(topic: string, partition: number): boolean {
    const found = this.#topics.get(topic)
    return found !== undefined && found.isWhole !== found.exceptions.has(partition)
  }

  /** Returns the assigned partitions that are paused. */
  among(assigned: readonly { readonly topic: string; readonly partition: number }[]): TopicPartitions[] {
    const found = new Map<string, number[]>()
    for (const { topic, partition } of assigned) {
      if (!this.has(topic, partition)) continue
      found.set(topic, [...(found.get(topic) ?? []), partition])
    }
    return [...found].map(([topic, partitions]) => ({ topic, partitions: partitions.sort((a, b) => a - b) }))
  }

  #set({ topic, partitions }: TopicsToPause, isPaused: boolean): void {
    if (partitions === undefined) {
      this.#topics.set(topic, { isWhole: isPaused, exceptions: new Set() })
      return
    }
    const { isWhole = false, exceptions: before = [] } = this.#topics.get(topic) ?? {}
    const exceptions = new Set(before)
    for (const partition of partitions) {
      if (isWhole === isPaused) exceptions.delete(partition)
      else exceptions.add(partition)
    }
    this.#topics.set(topic, { isWhole, exceptions })
  }
}
