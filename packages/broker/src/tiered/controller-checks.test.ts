// @ts-nocheck

import { errorCodes } from '@ottla/protocol'
import { expect, it, vi } from 'vitest'
import { ORDERS, playTiering } from '../testing/tiering-scene.ts'
import { ControllerChecks } from './controller-checks.ts'

it.each([
  ['UNKNOWN_TOPIC_ID', true, false],
  ['INVALID_UPDATE_VERSION', false, true],
  ['FENCED_LEADER_EPOCH', false, false],
])('asks with a change that cannot succeed, and understands %s', (name, isDeleted, isLeader) =>
  playTiering(async ({ context }) => {
    const alterPartition = vi.fn(async () => ({
      errorCode: 0,
      topics: [{ partitions: [{ errorCode: errorCodes[name] }] }],
    }))
    const checks = new ControllerChecks({ ...context, controller: { alterPartition }, brokerEpoch: () => 8 })
    expect([
      await checks.isDeleted(ORDERS.topicId),
      await checks.isLeader({ ...ORDERS, partition: 2, leaderEpoch: 5 }),
    ]).toEqual([isDeleted, isLeader])
    expect(alterPartition.mock.calls).toMatchObject(
      [
        [0, -1],
        [2, 5],
      ].map(([partitionIndex, leaderEpoch]) => [
        {
          brokerId: 1,
          brokerEpoch: 8,
          topics: [{ topicId: ORDERS.topicId, partitions: [{ partitionIndex, leaderEpoch, partitionEpoch: -1 }] }],
        },
        { apiVersion: 3, deadlineMs: context.clock.monotonicMs() + 10_000 },
      ]),
    )
  }),
)
