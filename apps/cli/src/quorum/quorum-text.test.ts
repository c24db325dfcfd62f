import { expect, it } from 'vitest'
import { replicationRows, replicationText, statusText } from './quorum-text.ts'

const NONE = 'AAAAAAAAAAAAAAAAAAAAAA'
const directory = (id: number) => `${'b3R0bGEAAAFAAAAAAAAA'}${id}A`
const replica = (
  id: number,
  logEndOffset: number,
  lastCaughtUpMs: number | undefined,
  directoryId = directory(id),
) => ({
  id,
  directoryId,
  logEndOffset,
  lastFetchMs: lastCaughtUpMs,
  lastCaughtUpMs,
})
const endpoints = [{ name: 'CONTROLLER', host: '127.0.0.1', port: 9093 }]
const quorum = {
  leaderId: 1,
  leaderEpoch: 4,
  highWatermark: 100,
  voters: [replica(2, 90, 1_700_000_000_500), replica(1, 100, 1_700_000_001_000)],
  observers: [replica(3, 80, undefined)],
  nodes: [{ id: 1, endpoints }],
}

it('summarizes a quorum like kafka-metadata-quorum', () => {
  expect(statusText('CLUSTER', quorum)).toBe(
    [
      'ClusterId:              CLUSTER',
      'LeaderId:               1',
      'LeaderEpoch:            4',
      'HighWatermark:          100',
      'MaxFollowerLag:         10',
      'MaxFollowerLagTimeMs:   500',
      `CurrentVoters:          [{"id": 2, "directoryId": "${directory(2)}"}, ` +
        `{"id": 1, "directoryId": "${directory(1)}", "endpoints": ["CONTROLLER://127.0.0.1:9093"]}]`,
      `CurrentObservers:       [{"id": 3, "directoryId": "${directory(3)}"}]`,
      '',
    ].join('\n'),
  )
})

it('omits the directory ids of static voters', () => {
  const voters = [replica(1, 100, 1, NONE)]
  expect(statusText('CLUSTER', { ...quorum, voters, observers: [] })).toContain(
    'CurrentVoters:          [{"id": 1, "endpoints": ["CONTROLLER://127.0.0.1:9093"]}]\nCurrentObservers:       []\n',
  )
})

it('lists the leader first, in columns that end with a tab', () => {
  const rows = replicationRows(quorum)
  expect(rows.map(({ nodeId, lag, status }) => [nodeId, lag, status])).toEqual([
    [1, 0, 'Leader'],
    [2, 10, 'Follower'],
    [3, 20, 'Observer'],
  ])
  const [head, first] = replicationText(rows).split('\n')
  expect(head).toBe(
    'NodeId\tDirectoryId           \tLogEndOffset\tLag\tLastFetchTimestamp\tLastCaughtUpTimestamp\tStatus  \t',
  )
  expect(first).toBe(
    `1     \t${directory(1)}\t100         \t0  \t1700000001000     \t1700000001000        \tLeader  \t`,
  )
  expect(replicationText(rows, 1_700_000_001_250).split('\n')[1]).toContain('\t250 ms ago')
})
