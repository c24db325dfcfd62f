import { errorCodes, errorText } from '@ottla/protocol'
import {
  describeQuorumApi,
  type DescribeQuorumRequest as RequestMessage,
  type DescribeQuorumResponse as ResponseMessage,
} from '@ottla/protocol/messages'
import type { DescribeQuorumRequest, DescribeQuorumResponse, ReplicaDescription } from '../core/messages.ts'
import {
  encodeLeaderInfo,
  METADATA_PARTITION,
  METADATA_TOPIC,
  metadataPartition,
  type Wire,
  type WireContext,
} from './wire.ts'

/** DescribeQuorum. Only clients send this request, so responses are never decoded here. */
export const describeQuorumWire: Wire<DescribeQuorumRequest, DescribeQuorumResponse, RequestMessage, ResponseMessage> =
  {
    api: describeQuorumApi,

    encodeRequest: () => ({
      topics: [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: METADATA_PARTITION }] }],
    }),

    decodeRequest: ({ topics }) => (metadataPartition(topics) === undefined ? undefined : { kind: 'describe-quorum' }),

    encodeResponse(response, context) {
      const { error, highWatermark, voters, observers, nodes } = response
      return {
        topics: [
          {
            topicName: METADATA_TOPIC,
            partitions: [
              {
                ...encodeLeaderInfo(response),
                errorMessage: error === 'NONE' ? '' : errorText(error),
                highWatermark,
                currentVoters: voters.map((replica) => encodeReplica(replica, context)),
                observers: observers.map((replica) => encodeReplica(replica, context)),
              },
            ],
          },
        ],
        nodes: nodes.map(({ id, endpoints }) => ({ nodeId: id, listeners: endpoints })),
      }
    },

    decodeResponse: () => undefined,

    reject: (error) => ({ errorCode: errorCodes[error], errorMessage: errorText(error) }),
  }

function encodeReplica(
  { key, endOffset, lastFetchMs, lastCaughtUpMs }: ReplicaDescription,
  { wallOffsetMs }: WireContext,
) {
  // An event that never happened has the timestamp -1.
  const timestampOf = (ms: number) => (Number.isFinite(ms) ? Math.round(ms + wallOffsetMs) : -1)
  return {
    replicaId: key.id,
    replicaDirectoryId: key.directoryId,
    logEndOffset: endOffset,
    lastFetchTimestamp: timestampOf(lastFetchMs),
    lastCaughtUpTimestamp: timestampOf(lastCaughtUpMs),
  }
}
