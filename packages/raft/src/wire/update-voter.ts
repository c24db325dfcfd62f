import { errorCodes, errorNameOf } from '@ottla/protocol'
import {
  type UpdateRaftVoterRequest as RequestMessage,
  type UpdateRaftVoterResponse as ResponseMessage,
  updateRaftVoterApi,
} from '@ottla/protocol/messages'
import { NO_LEADER } from '../core/election.ts'
import type { UpdateVoterRequest, UpdateVoterResponse } from '../core/messages.ts'
import { encodeNodeEndpoints, type Wire } from './wire.ts'

export const updateVoterWire: Wire<UpdateVoterRequest, UpdateVoterResponse, RequestMessage, ResponseMessage> = {
  api: updateRaftVoterApi,

  encodeRequest: ({ epoch, voter }, { clusterId }) => ({
    clusterId,
    currentLeaderEpoch: epoch,
    voterId: voter.id,
    voterDirectoryId: voter.directoryId,
    listeners: voter.endpoints,
    kRaftVersionFeature: { minSupportedVersion: voter.kraftVersions.min, maxSupportedVersion: voter.kraftVersions.max },
  }),

  decodeRequest({ currentLeaderEpoch, voterId, voterDirectoryId, listeners, kRaftVersionFeature }) {
    const { minSupportedVersion: min, maxSupportedVersion: max } = kRaftVersionFeature
    const voter = { id: voterId, directoryId: voterDirectoryId, endpoints: listeners, kraftVersions: { min, max } }
    return { kind: 'update-voter', epoch: currentLeaderEpoch, voter }
  },

  encodeResponse(response, context) {
    const { error, leaderId, epoch } = response
    const [leader] = encodeNodeEndpoints(response, context)
    const { host = '', port = 0 } = leader ?? {}
    return { errorCode: errorCodes[error], currentLeader: { leaderId, leaderEpoch: epoch, host, port } }
  },

  decodeResponse({ errorCode, currentLeader }, { listenerName }) {
    const { leaderId, leaderEpoch, host, port } = currentLeader
    return {
      kind: 'update-voter',
      error: errorNameOf(errorCode),
      epoch: leaderEpoch,
      leaderId: leaderId < 0 ? NO_LEADER : leaderId,
      leaderEndpoints: host === '' ? [] : [{ name: listenerName, host, port }],
    }
  },

  reject: (error) => ({ errorCode: errorCodes[error] }),
}
