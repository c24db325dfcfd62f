import { endQuorumEpochApi } from '@ottla/protocol/messages'
import { quorumHandler } from './controller/quorum-handler.ts'

/** Handles EndQuorumEpoch: the quorum leader resigns. */
export const handler = quorumHandler(endQuorumEpochApi, (errorCode) => ({ errorCode }))
