import type { Client, TopicPartition } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'

/** The offsets at which the group of a new query starts. */
export interface StartOffsets {
  readonly groupId: string
  readonly offsets: readonly (TopicPartition & { readonly offset: number })[]
}

/** Commits the start offsets of a query that has no command topic, unless its group has offsets already. */
export async function commitStartOffsets(client: Client, start: StartOffsets | undefined): Promise<void> {
  if (start === undefined || (await client.admin.groups.committed(start.groupId)).length > 0) return
  await commitUnlessRunning(client, start)
}

export async function commitUnlessRunning({ admin }: Client, start: StartOffsets): Promise<void> {
  try {
    await admin.groups.commit(start.groupId, start.offsets)
  } catch (error) {
    // Another server has started the query in the meantime, and has committed the offsets before it did.
    if (!(error instanceof KafkaError && /MEMBER|GENERATION|REBALANCE/.test(error.errorName))) throw error
  }
}
