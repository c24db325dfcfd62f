import { errorCodes } from '@ottla/protocol'
import {
  fetchSnapshotApi,
  type FetchSnapshotRequest as RequestMessage,
  type FetchSnapshotResponse as ResponseMessage,
} from '@ottla/protocol/messages'
import type { FetchSnapshotRequest, FetchSnapshotResponse } from '../core/messages.ts'
import {
  decodeLeaderInfo,
  encodeNodeEndpoints,
  METADATA_PARTITION,
  METADATA_TOPIC,
  metadataPartition,
  type Wire,
} from './wire.ts'

export const fetchSnapshotWire: Wire<FetchSnapshotRequest, FetchSnapshotResponse, RequestMessage, ResponseMessage> = {
  api: fetchSnapshotApi,

  encodeRequest: ({ epoch, replica, snapshot, position, maxBytes }, { clusterId }) => ({
    clusterId,
    replicaId: replica.id,
    maxBytes,
    topics: [
      {
        name: METADATA_TOPIC,
        partitions: [
          {
            partition: METADATA_PARTITION,
            currentLeaderEpoch: epoch,
            snapshotId: { endOffset: snapshot.offset, epoch: snapshot.epoch },
            position,
            replicaDirectoryId: replica.directoryId,
          },
        ],
      },
    ],
  }),

  decodeRequest({ replicaId, maxBytes, topics }) {
    const partition = metadataPartition(topics)
    if (partition === undefined) return undefined
    const { snapshotId, position, currentLeaderEpoch, replicaDirectoryId } = partition
    return {
      kind: 'fetch-snapshot',
      epoch: currentLeaderEpoch,
      replica: { id: replicaId, directoryId: replicaDirectoryId },
      snapshot: { offset: snapshotId.endOffset, epoch: snapshotId.epoch },
      position,
      maxBytes,
    }
  },

  encodeResponse: (response, context) => ({
    topics: [
      {
        name: METADATA_TOPIC,
        partitions: [
          {
            index: METADATA_PARTITION,
            errorCode: errorCodes[response.error],
            snapshotId: { endOffset: response.snapshot.offset, epoch: response.snapshot.epoch },
            currentLeader: { leaderId: response.leaderId, leaderEpoch: response.epoch },
            size: response.sizeBytes,
            position: response.position,
            unalignedRecords: response.bytes,
          },
        ],
      },
    ],
    nodeEndpoints: encodeNodeEndpoints(response, context),
  }),

  decodeResponse({ errorCode, topics, nodeEndpoints }, context) {
    const partition = metadataPartition(topics)
    if (errorCode !== 0 || partition === undefined) return undefined
    const { currentLeader, snapshotId, size, position, unalignedRecords } = partition
    return {
      kind: 'fetch-snapshot',
      ...decodeLeaderInfo({ errorCode: partition.errorCode, ...currentLeader }, nodeEndpoints, context),
      snapshot: { offset: snapshotId.endOffset, epoch: snapshotId.epoch },
      sizeBytes: size,
      position,
      bytes: unalignedRecords,
    }
  },

  reject: (error) => ({ errorCode: errorCodes[error] }),
}
