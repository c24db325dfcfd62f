import { expect, test } from 'vitest'
import { ReplicationPolicy } from './replication-policy.ts'

const topics = [
  ...['t', 'b.t', 'c.b.t', 'b_t', 'b.', 'heartbeats', 'b.heartbeats', 'b_heartbeats', 'x.internal', '__x', '.x'],
  ...['mm2-x.internal', 'mm2-x_internal', 'mm2x-internal', 'a.checkpoints.internal', 'a_checkpoints_internal'],
]

function answersOf(policy: ReplicationPolicy) {
  return {
    own: [policy.offsetSyncsTopic('b'), policy.checkpointsTopic],
    copies: ['t', 'heartbeats'].map((topic) => policy.remoteTopic(topic)),
    fromB: topics.filter((topic) => policy.cameFrom(topic, 'b')),
    heartbeats: topics.filter((topic) => policy.isHeartbeats(topic)),
    internal: topics.filter((topic) => policy.isInternal(topic)),
  }
}

// The expected results come from the replication policies of Kafka 4.3.1.
const byDefault = {
  own: ['mm2-offset-syncs.b.internal', 'a.checkpoints.internal'],
  copies: ['a.t', 'a.heartbeats'],
  fromB: ['b.t', 'c.b.t', 'b.heartbeats'],
  heartbeats: ['heartbeats', 'b.heartbeats'],
  internal: ['__x', '.x', 'mm2-x.internal', 'a.checkpoints.internal'],
}
const separated = {
  copies: ['a_t', 'a_heartbeats'],
  fromB: ['b_t', 'b_heartbeats'],
  heartbeats: ['heartbeats', 'b_heartbeats'],
}

test.each([
  [{}, byDefault],
  [{ isIdentity: true }, { ...byDefault, copies: ['t', 'a.heartbeats'], fromB: ['b.heartbeats'] }],
  [
    { separator: '_', internalSeparator: '.' },
    { ...byDefault, ...separated },
  ],
  [
    { separator: '_' },
    {
      ...separated,
      own: ['mm2-offset-syncs_b_internal', 'a_checkpoints_internal'],
      internal: ['__x', '.x', 'mm2-x_internal', 'a_checkpoints_internal'],
    },
  ],
])('the policy %o names topics as Kafka does', (options, expected) => {
  expect(answersOf(new ReplicationPolicy({ sourceAlias: 'a', ...options }))).toEqual(expected)
})
