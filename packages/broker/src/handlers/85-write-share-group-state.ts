import { writeShareGroupStateApi } from '@ottla/protocol/messages'
import { shareStateHandler } from './groups/share-state-handler.ts'

/** WriteShareGroupState: the leader of a partition stores what became of records. */
export const handler = shareStateHandler(writeShareGroupStateApi, (shard, id, change) => shard.write(id, change))
