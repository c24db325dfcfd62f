import { readShareGroupStateSummaryApi } from '@ottla/protocol/messages'
import { shareStateHandler } from './groups/share-state-handler.ts'

/** ReadShareGroupStateSummary: the start offsets and epochs of share partitions, without their batches. */
export const handler = shareStateHandler(readShareGroupStateSummaryApi, (shard, id) => shard.summary(id))
