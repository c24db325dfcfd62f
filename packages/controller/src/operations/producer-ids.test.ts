import { metadataRecord, producerIdFloorOf } from '@ottla/metadata'
import { asExtension } from '@ottla/protocol'
import { allocateProducerIdsRequest, createTopicsRequest } from '@ottla/protocol/messages'
import { restoredTopics } from '@ottla/protocol/records'
import { describe, expect, it } from 'vitest'
import { brokerRecord, featureRecords, TestState } from '../testing/test-state.ts'
import { allocateProducerIds } from './producer-ids.ts'
import { createTopics } from './topics.ts'

const allocate = (state: TestState, brokerId: number, brokerEpoch: number) =>
  state.run((current) => allocateProducerIds(current, allocateProducerIdsRequest.create({ brokerId, brokerEpoch })))

describe('allocateProducerIds', () => {
  it('allocates consecutive blocks', () => {
    const state = new TestState([...featureRecords(), brokerRecord({ id: 1, epoch: 5 })])
    expect(allocate(state, 1, 5)).toMatchObject({ producerIdStart: 0, producerIdLen: 1000 })
    expect(allocate(state, 1, 5)).toMatchObject({ producerIdStart: 1000, producerIdLen: 1000 })
    expect(state.image.nextProducerId).toBe(2000)
  })

  it('leaves the ids of the lost cluster behind at the first restored topic', () => {
    const state = new TestState([...featureRecords(), brokerRecord({ id: 1, epoch: 5 })])
    const restore = (name: string) => {
      const topics = [{ name, numPartitions: 1, replicationFactor: 1 }]
      const request = createTopicsRequest.create({ topics, unknownTags: asExtension(restoredTopics, {}) })
      expect(state.run((current) => createTopics(current, request)).topics).toMatchObject([{ errorCode: 0 }])
      return producerIdFloorOf(state.image)
    }
    const floor = restore('orders')
    expect(floor).toBeGreaterThan(2 ** 46)
    expect(['a', 'b', 'c'].map(restore)).toEqual([floor, floor, floor])
    expect(allocate(state, 1, 5).producerIdStart).toBe(floor)
  })

  it.each([
    [2, 5, 'BROKER_ID_NOT_REGISTERED'],
    [1, 4, 'STALE_BROKER_EPOCH'],
  ])('rejects broker %s with epoch %s', (brokerId, brokerEpoch, errorName) => {
    const state = new TestState([...featureRecords(), brokerRecord({ id: 1, epoch: 5 })])
    expect(() => allocate(state, brokerId, brokerEpoch)).toThrow(expect.objectContaining({ errorName }))
  })

  it('fails when ids would exceed the safe integer range', () => {
    const last = metadataRecord('producerIds', 0, { nextProducerId: Number.MAX_SAFE_INTEGER - 10 })
    const state = new TestState([brokerRecord({ id: 1, epoch: 5 }), last])
    expect(() => allocate(state, 1, 5)).toThrow('used up')
  })
})
