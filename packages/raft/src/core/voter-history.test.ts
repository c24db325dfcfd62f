import { describe, expect, it } from 'vitest'
import { VoterHistory } from './voter-history.ts'

const voter = (id: number) => ({
  id,
  directoryId: `b3R0bGEAAAFAAAAAAAAAA${id}`,
  endpoints: [],
  kraftVersions: { min: 0, max: 1 },
})
const [one, two, three] = [voter(1), voter(2), voter(3)]

describe('VoterHistory', () => {
  it('applies a voters record when it is appended, and reverts it on truncation', () => {
    const history = new VoterHistory([one], [])
    expect([history.voters, history.votersOffset, history.kraftVersion]).toEqual([[one], undefined, 0])
    history.add([
      { offset: 4, kraftVersion: 1 },
      { offset: 5, voters: [one, two] },
    ])
    history.add([{ offset: 9, voters: [one, two, three] }])
    expect([history.voters, history.votersOffset, history.kraftVersion]).toEqual([[one, two, three], 9, 1])
    history.cut(9)
    expect([history.voters, history.votersOffset, history.kraftVersion]).toEqual([[one, two], 5, 1])
    history.cut(4)
    expect([history.voters, history.votersOffset, history.kraftVersion]).toEqual([[one], undefined, 0])
  })

  it('returns the last committed voter set and all later ones', () => {
    const history = new VoterHistory(
      [one],
      [
        { offset: 5, voters: [one, two] },
        { offset: 9, voters: [two, three] },
      ],
    )
    expect(history.votersSince(5)).toEqual([[one], [one, two], [two, three]])
    expect(history.votersSince(6)).toEqual([
      [one, two],
      [two, three],
    ])
    expect(history.votersSince(10)).toEqual([[two, three]])
  })
})
