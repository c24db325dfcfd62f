import { errorCodes } from '@ottla/protocol'
import {
  endQuorumEpochApi,
  type EndQuorumEpochRequest as RequestMessage,
  type EndQuorumEpochResponse as ResponseMessage,
} from '@ottla/protocol/messages'
import type { EndQuorumEpochRequest, EndQuorumEpochResponse } from '../core/messages.ts'
import { NO_DIRECTORY } from '../core/replica-key.ts'
import {
  decodeLeaderInfo,
  encodeLeaderInfo,
  encodeNodeEndpoints,
  METADATA_PARTITION,
  METADATA_TOPIC,
  metadataPartition,
  type Wire,
} from './wire.ts'

export const endQuorumEpochWire: Wire<EndQuorumEpochRequest, EndQuorumEpochResponse, RequestMessage, ResponseMessage> =
  {
    api: endQuorumEpochApi,

    encodeRequest: ({ epoch, leaderId, leaderEndpoints, successors }, { clusterId }) => ({
      clusterId,
      topics: [
        {
          topicName: METADATA_TOPIC,
          partitions: [
            {
              partitionIndex: METADATA_PARTITION,
              leaderId,
              leaderEpoch: epoch,
              // Version 0 uses `preferredSuccessors`, and later versions use `preferredCandidates`.
              preferredSuccessors: successors.map(({ id }) => id),
              preferredCandidates: successors.map(({ id, directoryId }) => ({
                candidateId: id,
                candidateDirectoryId: directoryId,
              })),
            },
          ],
        },
      ],
      leaderEndpoints,
    }),

    decodeRequest({ topics, leaderEndpoints }) {
      const partition = metadataPartition(topics)
      if (partition === undefined) return undefined
      const successors =
        partition.preferredCandidates.length > 0
          ? partition.preferredCandidates.map((key) => ({ id: key.candidateId, directoryId: key.candidateDirectoryId }))
          : partition.preferredSuccessors.map((id) => ({ id, directoryId: NO_DIRECTORY }))
      return {
        kind: 'end-quorum-epoch',
        epoch: partition.leaderEpoch,
        leaderId: partition.leaderId,
        leaderEndpoints,
        successors,
      }
    },

    encodeResponse: (response, context) => ({
      topics: [{ topicName: METADATA_TOPIC, partitions: [encodeLeaderInfo(response)] }],
      nodeEndpoints: encodeNodeEndpoints(response, context),
    }),

    decodeResponse({ errorCode, topics, nodeEndpoints }, context) {
      const partition = metadataPartition(topics)
      if (errorCode !== 0 || partition === undefined) return undefined
      return { kind: 'end-quorum-epoch', ...decodeLeaderInfo(partition, nodeEndpoints, context) }
    },

    reject: (error) => ({ errorCode: errorCodes[error] }),
  }
