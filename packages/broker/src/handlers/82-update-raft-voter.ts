import { updateRaftVoterApi } from '@ottla/protocol/messages'
import { quorumHandler } from './controller/quorum-handler.ts'

/** UpdateRaftVoter: a controller has other addresses than before, or knows other levels. */
export const handler = quorumHandler(updateRaftVoterApi, (errorCode) => ({ errorCode }))
