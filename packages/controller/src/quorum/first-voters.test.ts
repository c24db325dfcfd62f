import { encodeQuorumState, type QuorumStore } from '@ottla/raft'
import { expect, it } from 'vitest'
import { testConfig } from '../testing/test-state.ts'
import { checkKnownVoters, firstVoters } from './first-voters.ts'

const listeners = 'PLAINTEXT://a:9092,CONTROLLER://a:9093'
const endpoints = [{ name: 'CONTROLLER', host: 'a', port: 9093 }]
const election = { epoch: 3, leaderId: 1, vote: undefined }

/** Returns the initial voter ids for the given settings, if the previous run recorded `lastVoterIds`. */
async function voterIds(settings: Readonly<Record<string, string>>, lastVoterIds?: readonly number[]) {
  const config = testConfig({ listeners, ...settings })
  const text = lastVoterIds && encodeQuorumState({ election, voterIds: lastVoterIds }, 0)
  const quorumState: QuorumStore = { load: async () => text, save: async () => {} }
  const first = await firstVoters({ config, endpoints, quorumState })
  checkKnownVoters(first, config)
  return first.voters.map(({ id }) => id)
}

const bootstrap = (servers: string) => ({ 'controller.quorum.bootstrap.servers': servers })

it.each([
  ['without a word about a quorum', {}],
  ['where the settings name this node, as those of Apache Kafka for a single node do', bootstrap('localhost:9093')],
])('a node is the only voter %s', async (_, settings) => {
  expect(await voterIds(settings)).toEqual([1])
})

it('a new node with remote bootstrap servers discovers its quorum through them', async () => {
  expect(await voterIds(bootstrap('a:9093,b:9093'))).toEqual([])
})

it('a former sole voter stays the sole voter when bootstrap servers are added', async () => {
  expect(await voterIds(bootstrap('a:9093,b:9093'), [1])).toEqual([1])
})

it('one of several voters never continues as the sole voter', async () => {
  expect(await voterIds(bootstrap('a:9093,b:9093'), [1, 2, 3])).toEqual([])
  await expect(voterIds({}, [1, 2, 3])).rejects.toThrow('quorum-state lists the voters 1, 2, 3')
  await expect(voterIds({ 'controller.quorum.voters': '1@a:9093' }, [1, 2])).rejects.toThrow('has to name all of them')
  expect(await voterIds({ 'controller.quorum.voters': '1@a:9093,2@b:9093' }, [1, 2])).toEqual([1, 2])
})

it('a corrupt quorum-state file yields no voters', async () => {
  const config = testConfig({ listeners })
  const quorumState: QuorumStore = { load: async () => '{', save: async () => {} }
  expect((await firstVoters({ config, endpoints, quorumState })).lastVoterIds).toEqual([])
})

it('rejects new voters that could form a quorum without the previous ones', async () => {
  const three = { 'controller.quorum.voters': '1@a:9093,2@b:9093,3@c:9093' }
  await expect(voterIds(three, [1])).rejects.toThrow('a majority of new voters (2, 3)')
  await expect(voterIds(three, [1, 4, 5])).rejects.toThrow('a majority of new voters (2, 3)')
  expect(await voterIds(three, [1, 2])).toEqual([1, 2, 3])
})
