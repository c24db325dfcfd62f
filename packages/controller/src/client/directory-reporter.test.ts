import { metadataRecord } from '@ottla/metadata'
import { World } from '@ottla/platform/simulated'
import { KafkaError } from '@ottla/protocol'
import { type AssignReplicasToDirsRequest, assignReplicasToDirsResponse } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import type { Controller } from '../api/controller.ts'
import { assignReplicasToDirs } from '../operations/directories.ts'
import { brokerRecord, featureRecords, TestState } from '../testing/test-state.ts'
import { DirectoryReporter, type DirectoryReporterOptions } from './directory-reporter.ts'

const FOO = 'UUB0c9HdQiSyvmMc8W9N4g'
const FIRST = 'waBsBQCv59r5Ju7vkIKykw'
const SECOND = 'xaBsBQCv59r5Ju7vkIKykw'

function setUp(options: Pick<DirectoryReporterOptions, 'retryLater'> = {}) {
  const state = new TestState([
    ...featureRecords(),
    brokerRecord({ id: 1, directoryIds: [FIRST, SECOND] }),
    metadataRecord('topic', 0, { name: 'foo', topicId: FOO }),
    metadataRecord('partition', 2, { partitionId: 0, topicId: FOO, replicas: [1], isr: [1], leader: 1 }),
  ])
  const requests: AssignReplicasToDirsRequest[] = []
  const failures: Error[] = []
  const controller = {
    async assignReplicasToDirs(request: AssignReplicasToDirsRequest) {
      requests.push(request)
      const failure = failures.shift()
      if (failure !== undefined) throw failure
      return assignReplicasToDirsResponse.create(state.run((at) => assignReplicasToDirs(at, request)))
    },
  } as Partial<Controller> as Controller
  let brokerEpoch = -1
  const reporter = new DirectoryReporter({
    controller,
    logger: new World(1).node('a').platform.logger,
    brokerId: 1,
    brokerEpoch: () => brokerEpoch,
    directoryOf: () => SECOND,
    ...options,
  })
  return { state, requests, failures, reporter, register: () => (brokerEpoch = 11) }
}

it('reports replicas whose directory differs from the metadata, once the broker is registered', async () => {
  const { state, requests, reporter, register } = setUp()
  reporter.check(state.image)
  await reporter.idle()
  expect(requests).toEqual([])
  register()
  reporter.check(state.image)
  await reporter.idle()
  expect(requests).toMatchObject([{ brokerId: 1, brokerEpoch: 11, directories: [{ id: SECOND }] }])
  expect(state.image.topicsById.get(FOO)!.partitions[0]!.directories).toEqual([SECOND])
  reporter.check(state.image)
  await reporter.idle()
  expect(requests).toHaveLength(1)
})

it('has one request in flight, and then checks the newest image', async () => {
  const { state, requests, failures, reporter, register } = setUp()
  register()
  failures.push(new KafkaError('NOT_CONTROLLER'))
  reporter.check(state.image)
  reporter.check(state.image)
  reporter.check(state.image)
  await reporter.idle()
  expect(requests).toHaveLength(2)
  expect(state.image.topicsById.get(FOO)!.partitions[0]!.directories).toEqual([SECOND])
})

it('retries a failed report although the metadata does not change', async () => {
  const retries: (() => void)[] = []
  const { state, failures, reporter, register } = setUp({
    retryLater: (retry) => retries.push(() => retry(state.image)),
  })
  register()
  failures.push(new KafkaError('REQUEST_TIMED_OUT'))
  reporter.check(state.image)
  await reporter.idle()
  expect(retries).toHaveLength(1)
  retries[0]!()
  await reporter.idle()
  expect(state.image.topicsById.get(FOO)!.partitions[0]!.directories).toEqual([SECOND])
})
