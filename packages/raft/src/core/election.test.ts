import { describe, expect, it } from 'vitest'
import { checkElection, type Election } from './election.ts'
import { NO_DIRECTORY } from './replica-key.ts'

const voteFor = (id: number) => ({ id, directoryId: NO_DIRECTORY })
const last: Election = { epoch: 4, leaderId: -1, vote: voteFor(2) }

describe('checkElection', () => {
  it('allows a new epoch and a newly discovered leader', () => {
    checkElection(last, { epoch: 5, leaderId: -1, vote: undefined })
    checkElection(last, { ...last, leaderId: 3 })
  })

  it('throws if a vote would be forgotten or changed', () => {
    expect(() => checkElection(last, { ...last, vote: undefined })).toThrow('vote for 2 in epoch 4 would be forgotten')
    expect(() => checkElection(last, { ...last, vote: voteFor(3) })).toThrow('vote for 2 in epoch 4 would be forgotten')
  })

  it('throws if an epoch would have two leaders or the epoch would decrease', () => {
    const led = { ...last, leaderId: 2 }
    expect(() => checkElection(led, { ...led, leaderId: 3 })).toThrow('leader of epoch 4 changed from 2 to 3')
    expect(() => checkElection(led, { ...led, leaderId: -1 })).toThrow('leader of epoch 4 changed from 2 to -1')
    expect(() => checkElection(led, { ...led, epoch: 3 })).toThrow('epoch decreased from 4 to 3')
  })
})
