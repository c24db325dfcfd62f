import { errorCodes, METADATA_TOPIC_ID } from '@ottla/protocol'
import {
  fetchApi,
  type FetchRequest as RequestMessage,
  type FetchResponse as ResponseMessage,
} from '@ottla/protocol/messages'
import type { FetchRequest, FetchResponse } from '../core/messages.ts'
import { recordsIn } from '../record-bytes.ts'
import {
  decodeLeaderInfo,
  encodeNodeEndpoints,
  METADATA_PARTITION,
  METADATA_TOPIC,
  metadataPartition,
  type Wire,
} from './wire.ts'

/** Fetch for the metadata log. It uses no fetch session, and the leader responds as soon as any bytes are available. */
export const fetchWire: Wire<FetchRequest, FetchResponse, RequestMessage, ResponseMessage> = {
  api: fetchApi,

  encodeRequest: ({ epoch, replica, end, highWatermark, maxWaitMs, maxBytes }, { clusterId }) => ({
    clusterId,
    replicaState: { replicaId: replica.id },
    maxWaitMs,
    maxBytes,
    topics: [
      {
        topicId: METADATA_TOPIC_ID,
        partitions: [
          {
            partition: METADATA_PARTITION,
            currentLeaderEpoch: epoch,
            fetchOffset: end.offset,
            lastFetchedEpoch: end.epoch,
            replicaDirectoryId: replica.directoryId,
            highWatermark,
          },
        ],
      },
    ],
  }),

  decodeRequest({ replicaId, replicaState, maxWaitMs, maxBytes, topics }) {
    const partition = metadataPartition(topics)
    if (partition === undefined) return undefined
    return {
      kind: 'fetch',
      epoch: partition.currentLeaderEpoch,
      // Version 15 moved the replica ID into `replicaState`.
      replica: { id: Math.max(replicaId, replicaState.replicaId), directoryId: partition.replicaDirectoryId },
      end: { offset: partition.fetchOffset, epoch: partition.lastFetchedEpoch },
      highWatermark: partition.highWatermark,
      maxWaitMs,
      maxBytes,
    }
  },

  encodeResponse(response, context, records) {
    const { error, highWatermark, logStartOffset, diverging, snapshot, epoch, leaderId } = response
    return {
      responses: [
        {
          topic: METADATA_TOPIC,
          topicId: METADATA_TOPIC_ID,
          partitions: [
            {
              partitionIndex: METADATA_PARTITION,
              errorCode: errorCodes[error],
              highWatermark,
              logStartOffset,
              currentLeader: { leaderId, leaderEpoch: epoch },
              ...(diverging === undefined
                ? {}
                : { divergingEpoch: { epoch: diverging.epoch, endOffset: diverging.offset } }),
              ...(snapshot === undefined ? {} : { snapshotId: { epoch: snapshot.epoch, endOffset: snapshot.offset } }),
              abortedTransactions: [],
              records,
            },
          ],
        },
      ],
      nodeEndpoints: encodeNodeEndpoints(response, context),
    }
  },

  decodeResponse({ errorCode, responses, nodeEndpoints }, context) {
    const partition = metadataPartition(responses)
    if (errorCode !== 0 || partition === undefined) return undefined
    const { currentLeader, divergingEpoch, snapshotId, highWatermark, logStartOffset, records } = partition
    const leaderInfo = { errorCode: partition.errorCode, ...currentLeader }
    return {
      kind: 'fetch',
      ...decodeLeaderInfo(leaderInfo, nodeEndpoints, context),
      highWatermark,
      logStartOffset,
      diverging:
        divergingEpoch.epoch < 0 ? undefined : { epoch: divergingEpoch.epoch, offset: divergingEpoch.endOffset },
      snapshot: snapshotId.epoch < 0 ? undefined : { epoch: snapshotId.epoch, offset: snapshotId.endOffset },
      records: records === null || records.length === 0 ? undefined : recordsIn(records),
    }
  },

  reject: (error) => ({ errorCode: errorCodes[error] }),
}
