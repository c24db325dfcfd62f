import type { Client, TopicPartition } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'

/** The offsets at which the group of a new query starts. */
export interface StartOffsets {
  readonly groupId: string
  readonly offsets: readonly (TopicPartition & { readonly offset: number })[]
}

/** Commits the start offsets of a query that has no command topic, for the topics of which its group has no offsets. */
export async function commitStartOffsets(client: Client, start: StartOffsets | undefined): Promise<void> {
  if (start === undefined) return
  const known = new Set((await client.admin.groups.committed(start.groupId)).map(({ topic }) => topic))
  const offsets = start.offsets.filter(({ topic }) => !known.has(topic))
  if (offsets.length > 0) await commitUnlessRunning(client, { ...start, offsets })
}

export async function commitUnlessRunning({ admin }: Client, start: StartOffsets): Promise<void> {
  try {
    await admin.groups.commit(start.groupId, start.offsets)
  } catch (error) {
    // Another server has started the query in the meantime, and has committed the offsets before it did.
    if (!(error instanceof KafkaError && /MEMBER|GENERATION|REBALANCE/.test(error.errorName))) throw error
  }
}
