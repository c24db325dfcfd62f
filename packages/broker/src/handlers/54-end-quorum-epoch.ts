import { endQuorumEpochApi } from '@ottla/protocol/messages'
import { quorumHandler } from './controller/quorum-handler.ts'

/** EndQuorumEpoch: a controller does not lead any more. */
export const handler = quorumHandler(endQuorumEpochApi, (errorCode) => ({ errorCode }))
