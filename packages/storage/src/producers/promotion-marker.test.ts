import { type SimulatedNode, World } from '@ottla/platform/simulated'
import { BatchView, controlBatch } from '@ottla/protocol/record'
import { describe, expect, test } from 'vitest'
import { TransactionWalk } from '../cleaner/transaction-walk.ts'
import type { PartitionLog } from '../partition/partition-log.ts'
import {
  fromClient,
  openTestLog,
  testBatch,
  testEnvironment,
  testTimestampMs,
  testTopicId,
} from '../testing/test-logs.ts'
import { appendMarker, testMarker } from '../testing/transactions.ts'
import { promotionMarkerBatch, promotionMarkerOf } from './promotion-marker.ts'

const marker = { topicId: testTopicId, copiedOffset: 2 ** 40, producerIdMax: -1 }
const at = (baseOffset: number) => ({ baseOffset, partitionLeaderEpoch: 0, timestampMs: testTimestampMs })
const producer = { producerId: 7, producerEpoch: 0, baseSequence: 0 }

function withLog(seed: number, body: (log: PartitionLog, node: SimulatedNode) => Promise<void>): Promise<void> {
  return new World(seed).runOn('a', async (node) => {
    const log = await openTestLog(testEnvironment(node.platform))
    for (const path of ['/', '/logs']) await node.platform.disk.syncDirectory(path)
    await body(log, node)
  })
}

function recover(node: SimulatedNode): Promise<PartitionLog> {
  node.crash()
  return openTestLog(testEnvironment(node.restart()), { wasCleanShutdown: false })
}

describe('a promotion marker', () => {
  test('is told apart from other batches', () => {
    const others = [
      testBatch(1),
      testMarker('ABORT', 1),
      controlBatch(at(0), [{ type: 'LEADER_CHANGE', value: new Uint8Array(40) }]),
    ]
    expect(promotionMarkerOf(new BatchView(promotionMarkerBatch(marker, at(0))))).toEqual(marker)
    for (const other of others) expect(promotionMarkerOf(new BatchView(other))).toBeUndefined()
  })

  test('is never discarded by compaction', () => {
    expect(new TransactionWalk().isEmptyTransactionMarker(new BatchView(promotionMarkerBatch(marker, at(0))))).toBe(
      false,
    )
  })

  test.each([1, 2, 3, 4])('makes the log forget its producers, also after a power loss (seed %i)', (seed) =>
    withLog(seed, async (log, node) => {
      await log.append(testBatch(2, producer), fromClient)
      await log.flush()
      await log.appendAsFollower(promotionMarkerBatch(marker, at(2)))
      expect(log.producers()).toEqual([])
      const recovered = await recover(node)
      expect(await recovered.append(testBatch(2, producer), fromClient)).toMatchObject({
        baseOffset: 3,
        isDuplicate: false,
      })
    }),
  )

  test('keeps a transaction unstable until its abort is committed, and open if both are truncated', () =>
    withLog(1, async (log) => {
      await log.append(testBatch(2, { ...producer, isTransactional: true }), fromClient)
      await appendMarker(log, 'ABORT', 7)
      await log.appendAsFollower(promotionMarkerBatch(marker, at(3)))
      log.advanceHighWatermark(2)
      expect(log.lastStableOffset).toBe(0)
      await log.truncateTo(2)
      expect(log.producers()).toMatchObject([{ producerId: 7, currentTxnFirstOffset: 0 }])
    }))

  test('survives a power loss in a copy that starts beyond the range of the first segment', () =>
    withLog(1, async (log, node) => {
      await log.appendAsFollower(testBatch(2, { baseOffset: 2 ** 40 }))
      await log.appendAsFollower(promotionMarkerBatch(marker, at(2 ** 40 + 2)))
      expect((await recover(node)).logEndOffset).toBe(2 ** 40 + 3)
    }))
})
