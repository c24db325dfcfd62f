import { beginQuorumEpochApi } from '@ottla/protocol/messages'
import { quorumHandler } from './controller/quorum-handler.ts'

/** BeginQuorumEpoch: a controller has been elected. */
export const handler = quorumHandler(beginQuorumEpochApi, (errorCode) => ({ errorCode }))
