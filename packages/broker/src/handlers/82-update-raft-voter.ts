import { updateRaftVoterApi } from '@ottla/protocol/messages'
import { quorumHandler } from './controller/quorum-handler.ts'

/** Handles UpdateRaftVoter: a controller reports new endpoints or supported `kraft.version` levels. */
export const handler = quorumHandler(updateRaftVoterApi, (errorCode) => ({ errorCode }))
