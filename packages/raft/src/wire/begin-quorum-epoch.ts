import { errorCodes } from '@ottla/protocol'
import {
  beginQuorumEpochApi,
  type BeginQuorumEpochRequest as RequestMessage,
  type BeginQuorumEpochResponse as ResponseMessage,
} from '@ottla/protocol/messages'
import type { BeginQuorumEpochRequest, BeginQuorumEpochResponse } from '../core/messages.ts'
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

export const beginQuorumEpochWire: Wire<
  BeginQuorumEpochRequest,
  BeginQuorumEpochResponse,
  RequestMessage,
  ResponseMessage
> = {
  api: beginQuorumEpochApi,

  encodeRequest: ({ epoch, leaderId, leaderEndpoints, voter }, { clusterId }) => ({
    clusterId,
    voterId: voter?.id ?? -1,
    topics: [
      {
        topicName: METADATA_TOPIC,
        partitions: [
          {
            partitionIndex: METADATA_PARTITION,
            voterDirectoryId: voter?.directoryId ?? NO_DIRECTORY,
            leaderId,
            leaderEpoch: epoch,
          },
        ],
      },
    ],
    leaderEndpoints,
  }),

  decodeRequest({ voterId, topics, leaderEndpoints }) {
    const partition = metadataPartition(topics)
    if (partition === undefined) return undefined
    return {
      kind: 'begin-quorum-epoch',
      epoch: partition.leaderEpoch,
      leaderId: partition.leaderId,
      leaderEndpoints,
      voter: voterId < 0 ? undefined : { id: voterId, directoryId: partition.voterDirectoryId },
    }
  },

  encodeResponse: (response, context) => ({
    topics: [{ topicName: METADATA_TOPIC, partitions: [encodeLeaderInfo(response)] }],
    nodeEndpoints: encodeNodeEndpoints(response, context),
  }),

  decodeResponse({ errorCode, topics, nodeEndpoints }, context) {
    const partition = metadataPartition(topics)
    if (errorCode !== 0 || partition === undefined) return undefined
    return { kind: 'begin-quorum-epoch', ...decodeLeaderInfo(partition, nodeEndpoints, context) }
  },

  reject: (error) => ({ errorCode: errorCodes[error] }),
}
