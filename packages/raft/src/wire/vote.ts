import { errorCodes } from '@ottla/protocol'
import {
  type VoteRequest as RequestMessage,
  type VoteResponse as ResponseMessage,
  voteApi,
} from '@ottla/protocol/messages'
import type { VoteRequest, VoteResponse } from '../core/messages.ts'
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

export const voteWire: Wire<VoteRequest, VoteResponse, RequestMessage, ResponseMessage> = {
  api: voteApi,

  encodeRequest: ({ epoch, candidate, voter, end, isPreVote }, { clusterId }) => ({
    clusterId,
    voterId: voter?.id ?? -1,
    topics: [
      {
        topicName: METADATA_TOPIC,
        partitions: [
          {
            partitionIndex: METADATA_PARTITION,
            replicaEpoch: epoch,
            replicaId: candidate.id,
            replicaDirectoryId: candidate.directoryId,
            voterDirectoryId: voter?.directoryId ?? NO_DIRECTORY,
            lastOffsetEpoch: end.epoch,
            lastOffset: end.offset,
            preVote: isPreVote,
          },
        ],
      },
    ],
  }),

  decodeRequest({ voterId, topics }) {
    const partition = metadataPartition(topics)
    if (partition === undefined) return undefined
    return {
      kind: 'vote',
      epoch: partition.replicaEpoch,
      candidate: { id: partition.replicaId, directoryId: partition.replicaDirectoryId },
      voter: voterId < 0 ? undefined : { id: voterId, directoryId: partition.voterDirectoryId },
      end: { offset: partition.lastOffset, epoch: partition.lastOffsetEpoch },
      isPreVote: partition.preVote,
    }
  },

  encodeResponse: (response, context) => ({
    topics: [
      {
        topicName: METADATA_TOPIC,
        partitions: [{ ...encodeLeaderInfo(response), voteGranted: response.isGranted }],
      },
    ],
    nodeEndpoints: encodeNodeEndpoints(response, context),
  }),

  decodeResponse({ errorCode, topics, nodeEndpoints }, context) {
    const partition = metadataPartition(topics)
    if (errorCode !== 0 || partition === undefined) return undefined
    return { kind: 'vote', ...decodeLeaderInfo(partition, nodeEndpoints, context), isGranted: partition.voteGranted }
  },

  reject: (error) => ({ errorCode: errorCodes[error] }),
}
