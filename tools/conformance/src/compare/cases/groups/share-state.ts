import {
  deleteShareGroupStateApi,
  initializeShareGroupStateApi,
  readShareGroupStateApi,
  readShareGroupStateSummaryApi,
  writeShareGroupStateApi,
} from '@ottla/protocol/messages'
import type { Probe } from '../../probe.ts'
import { until } from '../transaction-requests.ts'
import { ShareGroup } from './share-requests.ts'

/** Compares the share coordinator's inter-broker APIs. */
export async function storedState(probe: Probe): Promise<void> {
  const topic = await probe.createTopic('jobs')
  // The first member causes the share state topic to be created.
  await (await ShareGroup.of(probe, 'workers')).member('member', topic)
  const request = <Fields>(fields: Fields) => ({
    groupId: probe.nameOf('other'),
    topics: [{ topicId: topic.id, partitions: [{ partition: 0, ...fields }] }],
  })
  const read = (step: string, leaderEpoch: number) =>
    probe.ask(step, readShareGroupStateApi, 0, request({ leaderEpoch }))
  const write = (step: string, fields: object) =>
    probe.ask(step, writeShareGroupStateApi, 1, request({ stateEpoch: 4, leaderEpoch: 2, startOffset: 10, ...fields }))
  const batch = (firstOffset: number, lastOffset: number, deliveryState: number, deliveryCount: number) => ({
    stateBatches: [{ firstOffset, lastOffset, deliveryState, deliveryCount }],
  })
  const summary = (step: string) => probe.ask(step, readShareGroupStateSummaryApi, 1, request({}))
  await until('the share coordinator', async () => {
    const { results } = await probe.side.demand(readShareGroupStateSummaryApi, 1, request({}))
    return results[0]?.partitions[0]?.errorCode === 0
  })
  await summary('summary of none')
  await read('read none', 0)
  await write('write none', {})
  await probe.ask('initialize', initializeShareGroupStateApi, 0, request({ stateEpoch: 4, startOffset: 10 }))
  await probe.ask('older epoch', initializeShareGroupStateApi, 0, request({ stateEpoch: 3, startOffset: 0 }))
  await read('a new leader', 2)
  await read('an old leader', 1)
  await write('by an old leader', { leaderEpoch: 1 })
  await write('of an old state', { stateEpoch: 3 })
  await write('released', batch(10, 19, 0, 2))
  await write('some acknowledged', batch(12, 14, 2, 2))
  await write('a late write', { ...batch(13, 16, 0, 1), startOffset: 11, deliveryCompleteCount: 3 })
  await read('merged', 2)
  await summary('summary')
  await probe.ask('delete', deleteShareGroupStateApi, 0, request({}))
  await summary('deleted')
}
