import { beginQuorumEpochApi } from '@ottla/protocol/messages'
import { quorumHandler } from './controller/quorum-handler.ts'

/** Handles BeginQuorumEpoch: a newly elected quorum leader announces itself. */
export const handler = quorumHandler(beginQuorumEpochApi, (errorCode) => ({ errorCode }))
