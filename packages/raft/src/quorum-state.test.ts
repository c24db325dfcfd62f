import { describe, expect, it } from 'vitest'
import { decodeQuorumState, encodeQuorumState, type QuorumState } from './quorum-state.ts'

// Files written by Kafka 4.3.1.
const files: Record<string, { text: string; state: QuorumState }> = {
  'of a follower with static voters': {
    text: '{"clusterId":"","leaderId":3,"leaderEpoch":1,"votedId":-1,"appliedOffset":0,"currentVoters":[{"voterId":1},{"voterId":2},{"voterId":3}],"data_version":0}',
    state: { election: { epoch: 1, leaderId: 3, vote: undefined }, voterIds: [1, 2, 3] },
  },
  'of a candidate with dynamic voters': {
    text: '{"leaderId":-1,"leaderEpoch":2,"votedId":2,"votedDirectoryId":"b3R0bGEAAAJAAAAAAAAAAg","data_version":1}',
    state: {
      election: { epoch: 2, leaderId: -1, vote: { id: 2, directoryId: 'b3R0bGEAAAJAAAAAAAAAAg' } },
      voterIds: [],
    },
  },
}

describe('quorum-state', () => {
  for (const [name, { text, state }] of Object.entries(files)) {
    it(`round-trips Kafka's file ${name}`, () => {
      expect(decodeQuorumState(text)).toEqual(state)
      expect(encodeQuorumState(state, state.voterIds.length > 0 ? 0 : 1)).toBe(text)
    })
  }

  it("omits a leader's vote for itself", () => {
    const vote = { id: 1, directoryId: 'b3R0bGEAAAJAAAAAAAAAAg' }
    const text = encodeQuorumState({ election: { epoch: 2, leaderId: 1, vote }, voterIds: [] }, 1)
    expect(text).toBe(
      '{"leaderId":1,"leaderEpoch":2,"votedId":-1,"votedDirectoryId":"AAAAAAAAAAAAAAAAAAAAAA","data_version":1}',
    )
  })

  it('rejects a corrupt file or an unknown version, and names the problem', () => {
    expect(() => decodeQuorumState('')).toThrow('quorum-state: not JSON')
    expect(() => decodeQuorumState('{}')).toThrow('data_version undefined is neither 0 nor 1')
    expect(() => decodeQuorumState('{"data_version":2}')).toThrow('data_version 2 is neither 0 nor 1')
    expect(() => decodeQuorumState('{"data_version":0,"votedId":"x"}')).toThrow('votedId is not a number')
  })
})
