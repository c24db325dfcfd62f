import { type ErrorName, errorCodes, errorNameOf, errorText } from '@ottla/protocol'
import {
  type AddRaftVoterRequest,
  type AddRaftVoterResponse,
  addRaftVoterApi,
  type RemoveRaftVoterRequest,
  type RemoveRaftVoterResponse,
  removeRaftVoterApi,
} from '@ottla/protocol/messages'
import type { AddVoterRequest, ChangeResponse, RemoveVoterRequest } from '../core/messages.ts'
import type { Wire } from './wire.ts'

export const addVoterWire: Wire<AddVoterRequest, ChangeResponse, AddRaftVoterRequest, AddRaftVoterResponse> = {
  api: addRaftVoterApi,

  encodeRequest: ({ voter, endpoints, isAnsweredWhenCommitted, timeoutMs }, { clusterId }) => ({
    clusterId,
    timeoutMs,
    voterId: voter.id,
    voterDirectoryId: voter.directoryId,
    listeners: endpoints,
    ackWhenCommitted: isAnsweredWhenCommitted,
  }),

  decodeRequest: ({ voterId, voterDirectoryId, listeners, ackWhenCommitted, timeoutMs }) => ({
    kind: 'add-voter',
    voter: { id: voterId, directoryId: voterDirectoryId },
    endpoints: listeners,
    isAnsweredWhenCommitted: ackWhenCommitted,
    timeoutMs,
  }),

  encodeResponse: encodeChange,
  decodeResponse: (message) => ({ kind: 'add-voter', ...decodeChange(message) }),
  reject: rejectChange,
}

export const removeVoterWire: Wire<
  RemoveVoterRequest,
  ChangeResponse,
  RemoveRaftVoterRequest,
  RemoveRaftVoterResponse
> = {
  api: removeRaftVoterApi,

  encodeRequest: ({ voter }, { clusterId }) => ({
    clusterId,
    voterId: voter.id,
    voterDirectoryId: voter.directoryId,
  }),

  decodeRequest: ({ voterId, voterDirectoryId }) => ({
    kind: 'remove-voter',
    voter: { id: voterId, directoryId: voterDirectoryId },
  }),

  encodeResponse: encodeChange,
  decodeResponse: (message) => ({ kind: 'remove-voter', ...decodeChange(message) }),
  reject: rejectChange,
}

function rejectChange(error: ErrorName) {
  return { errorCode: errorCodes[error], errorMessage: errorText(error) }
}

function encodeChange({ error, detail }: ChangeResponse) {
  return { errorCode: errorCodes[error], errorMessage: detail ?? null }
}

function decodeChange({ errorCode, errorMessage }: { errorCode: number; errorMessage: string | null }) {
  return { error: errorNameOf(errorCode), detail: errorMessage ?? undefined }
}
