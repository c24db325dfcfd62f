import { expect, it } from 'vitest'
import { compareLogs, isExtensionOf, type ReplicaLog } from './replica-logs.ts'

const log = (lastEpoch: number, logEndOffset: number): ReplicaLog => ({
  topicId: '62CVufFbAod23_ZEY5Iqlg',
  partition: 0,
  currentLeaderEpoch: 9,
  lastEpoch,
  logEndOffset,
  highWatermark: logEndOffset,
})

it('ranks logs by epoch and length, and an unreported one between those with and without records', () => {
  const ranked: ReplicaLog[] = [log(5, 120), log(5, 100), log(4, 9_000), 'silent', log(-1, 0), log(-1, -1)]
  expect(ranked.toReversed().sort(compareLogs)).toEqual(ranked)
})

it('knows that a log contains another only if that is empty or ends in the same epoch', () => {
  const others: ReplicaLog[] = [log(5, 100), log(-1, 0), log(4, 100), log(5, 120), 'silent']
  expect(others.map((other) => isExtensionOf(log(5, 120), other))).toEqual([true, true, false, false, false])
})
