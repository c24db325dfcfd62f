import { deleteShareGroupStateApi } from '@ottla/protocol/messages'
import { shareStateHandler } from './groups/share-state-handler.ts'

/** Handles DeleteShareGroupState: a group coordinator deletes the state of share partitions. */
export const handler = shareStateHandler(deleteShareGroupStateApi, (shard, id) => shard.delete(id))
