import { writeShareGroupStateApi } from '@ottla/protocol/messages'
import { shareStateHandler } from './groups/share-state-handler.ts'

/** Handles WriteShareGroupState: a partition leader stores the delivery state of records. */
export const handler = shareStateHandler(writeShareGroupStateApi, (shard, id, change) => shard.write(id, change))
