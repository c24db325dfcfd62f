import { readShareGroupStateApi } from '@ottla/protocol/messages'
import { shareStateHandler } from './groups/share-state-handler.ts'

/** ReadShareGroupState: the leader of a partition loads the state that a share group has of it. */
export const handler = shareStateHandler(readShareGroupStateApi, (shard, id, { leaderEpoch }) =>
  shard.read(id, leaderEpoch),
)
