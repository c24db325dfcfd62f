import { readShareGroupStateSummaryApi } from '@ottla/protocol/messages'
import { shareStateHandler } from './groups/share-state-handler.ts'

/**
 * Handles ReadShareGroupStateSummary: returns the start offsets and epochs of share partitions, without their state
 * batches.
 */
export const handler = shareStateHandler(readShareGroupStateSummaryApi, (shard, id) => shard.summary(id))
