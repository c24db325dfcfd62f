import { assert } from '@ottla/platform'
import { batches } from '@ottla/protocol/record'
import type { LogStore, QuorumStore } from '@ottla/raft'
import {
  keepReceivedSnapshot,
  listSnapshots,
  readSnapshotPart,
  readTextFile,
  receiveSnapshotPart,
  replaceFile,
  StorageError,
  storageErrorOf,
} from '@ottla/storage'
import { type MetadataLogParts, QUORUM_STATE } from './log-adapter.ts'

/** Implements the Raft layer's `LogStore` on the metadata log's directory. */
export function logStoreOn({ log, disk }: MetadataLogParts): LogStore {
  return {
    get startOffset() {
      return log.logStartOffset
    },
    get endOffset() {
      return log.logEndOffset
    },
    get epochs() {
      return log.epochs
    },
    async read(offset, maxBytes) {
      if (offset < log.logStartOffset || offset >= log.logEndOffset) return []
      const result = await log.read({ offset, maxBytes, minOneBatch: true, upTo: 'log-end' })
      if (result.errorName === 'NONE') return result.chunks
      const text = `the metadata log cannot be read at offset ${offset} in ${log.fileOf(offset)}: ${result.errorName}`
      throw new StorageError('corrupt', text)
    },
    async append(bytes) {
      const { logEndOffset } = log
      const [first] = batches(bytes)
      assert(
        first?.baseOffset === logEndOffset,
        `metadata log: records at ${first?.baseOffset}, and it ends at ${logEndOffset}`,
      )
      const { errorName, errorMessage, failure } = await log.appendAsFollower(bytes)
      if (errorName === 'NONE') return
      throw failure ?? new StorageError('io', `append to the metadata log: ${errorName} ${errorMessage ?? ''}`)
    },
    flush: () => log.flush(),
    truncateTo: (offset) => log.truncateTo(offset),
    truncateFullyAndStartAt: (offset) => log.truncateFullyAndStartAt(offset),
    listSnapshots: () => listSnapshots(disk, log.path),
    readSnapshot: (id, position, bytesMax) => readSnapshotPart(disk, log.path, id, { position, bytesMax }),
    receiveSnapshot: (id, position, bytes) => receiveSnapshotPart(disk, log.path, id, { position, bytes }),
    keepSnapshot: (id) => keepReceivedSnapshot(disk, log.path, id),
    commit(offset) {
      log.advanceHighWatermark(offset)
    },
  }
}

export function quorumStoreOn({ log, disk }: MetadataLogParts): QuorumStore {
  return {
    load: () => readTextFile(disk, `${log.path}/${QUORUM_STATE}`),
    async save(text) {
      try {
        await replaceFile(disk, log.path, QUORUM_STATE, text)
      } catch (error) {
        throw storageErrorOf(error, `write ${log.path}/${QUORUM_STATE}`)
      }
    },
  }
}
