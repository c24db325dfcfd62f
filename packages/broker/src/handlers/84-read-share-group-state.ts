import { readShareGroupStateApi } from '@ottla/protocol/messages'
import { shareStateHandler } from './groups/share-state-handler.ts'

/** Handles ReadShareGroupState: a partition leader loads a share group's state for the partition. */
export const handler = shareStateHandler(readShareGroupStateApi, (shard, id, { leaderEpoch }) =>
  shard.read(id, leaderEpoch),
)
