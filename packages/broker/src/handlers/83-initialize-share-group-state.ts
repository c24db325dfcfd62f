import { initializeShareGroupStateApi } from '@ottla/protocol/messages'
import { shareStateHandler } from './groups/share-state-handler.ts'

/** Handles InitializeShareGroupState: a group coordinator creates or resets the state of share partitions. */
export const handler = shareStateHandler(initializeShareGroupStateApi, (shard, id, { stateEpoch, startOffset }) =>
  shard.initialize(id, stateEpoch, startOffset),
)
