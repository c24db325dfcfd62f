import { errorCodes } from '@ottla/protocol'
import { incrementalAlterConfigsApi } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { batchOf, ServedBroker } from '../testing/served-broker.ts'

const [BROKER, BROKER_LOGGER] = [4, 8]

async function set(served: ServedBroker, resourceType: number, values: Record<string, string>, validateOnly = false) {
  const configs = Object.entries(values).map(([name, value]) => ({ name, value, configOperation: 0 }))
  const { responses } = await served.send(incrementalAlterConfigsApi, {
    resources: [{ resourceType, resourceName: '1', configs }],
    validateOnly,
  })
  return responses[0]!.errorCode
}

const linesOf = ({ world }: ServedBroker, wanted: string) =>
  world.log
    .lines()
    .filter(({ message }) => message === wanted)
    .map(({ fields }) => fields)

it('logs each request once its logger is at DEBUG, but not after a dry run or a rejected change', async () => {
  const served = await ServedBroker.start('request log')
  const debug = { 'kafka.request.logger': 'DEBUG' }
  expect(await set(served, BROKER_LOGGER, debug, true)).toBe(errorCodes.NONE)
  expect(await set(served, BROKER_LOGGER, { ...debug, root: 'LOUD' })).toBe(errorCodes.INVALID_CONFIG)
  await set(served, BROKER_LOGGER, debug)
  await served.produce('nowhere', batchOf(1))
  expect(linesOf(served, 'completed a request')).toMatchObject([
    { api: 'Produce', clientId: 'test', principal: 'User:ANONYMOUS', errors: ['UNKNOWN_TOPIC_OR_PARTITION'] },
  ])
})

it('warns of a slow request, but not of a fetch that waited for its maxWaitMs', async () => {
  const served = await ServedBroker.start('slow requests')
  await served.createTopic('t')
  await set(served, BROKER, { 'request.slow.threshold.ms': '1000' })
  await served.fetch('t', 0, { request: { maxWaitMs: 5_000 } })
  expect(linesOf(served, 'slow request')).toEqual([])
  await set(served, BROKER, { 'request.slow.threshold.ms': '0' })
  expect(linesOf(served, 'slow request')).toMatchObject([{ api: 'IncrementalAlterConfigs' }])
})
