import { voteApi } from '@ottla/protocol/messages'
import { quorumHandler } from './controller/quorum-handler.ts'

/** Vote: a controller wants to lead the quorum, or asks whether it could. */
export const handler = quorumHandler(voteApi, (errorCode) => ({ errorCode }))
