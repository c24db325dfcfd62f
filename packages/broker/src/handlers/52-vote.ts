import { voteApi } from '@ottla/protocol/messages'
import { quorumHandler } from './controller/quorum-handler.ts'

/** Handles Vote: a controller requests a vote, or a pre-vote, to become the quorum leader. */
export const handler = quorumHandler(voteApi, (errorCode) => ({ errorCode }))
