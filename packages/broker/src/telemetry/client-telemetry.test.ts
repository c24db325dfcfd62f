import { errorNameOf } from '@ottla/protocol'
import {
  apiVersionsApi,
  getTelemetrySubscriptionsApi,
  incrementalAlterConfigsApi,
  pushTelemetryApi,
} from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { ServedBroker } from '../testing/served-broker.ts'

async function telemetryBroker() {
  const pushed: object[] = []
  const served = await ServedBroker.start(
    'telemetry',
    { 'telemetry.max.bytes': '100' },
    {
      telemetry: {
        clientMetrics: ({ metrics, client }) => void pushed.push({ ...client, text: Buffer.from(metrics).toString() }),
      },
    },
  )
  const subscribe = (resourceName: string, values: Record<string, string>) => {
    const configs = Object.entries(values).map(([name, value]) => ({ name, value, configOperation: 0 }))
    return served.send(incrementalAlterConfigsApi, { resources: [{ resourceType: 16, resourceName, configs }] })
  }
  await subscribe('all', { metrics: 'a.', 'interval.ms': '9000' })
  await subscribe('mine', { metrics: 'b.', 'interval.ms': '5000', match: 'client_id=te.*' })
  await subscribe('others', { metrics: '*', 'interval.ms': '100', match: 'client_id=te' })
  const told = await served.send(getTelemetrySubscriptionsApi, {})
  const push = async (fields: object = {}) =>
    errorNameOf((await served.send(pushTelemetryApi, { ...told, metrics: Buffer.from('m'), ...fields })).errorCode)
  return { served, pushed, subscribe, told, push, wait: () => served.world.run(() => served.world.sleep(5_000)) }
}

it('merges the matching subscriptions, accepts one push per interval, and a terminating push at any time', async () => {
  const { told, push, pushed, wait } = await telemetryBroker()
  expect(told).toMatchObject({ requestedMetrics: ['a.', 'b.'], pushIntervalMs: 5_000, telemetryMaxBytes: 100 })
  expect([await push(), await push()]).toEqual(['NONE', 'THROTTLING_QUOTA_EXCEEDED'])
  expect(pushed).toMatchObject([{ text: 'm', client_id: 'test', client_instance_id: told.clientInstanceId }])
  await wait()
  expect([await push(), await push({ terminating: true }), await push()]).toEqual(['NONE', 'NONE', 'INVALID_REQUEST'])
})

it('rejects invalid pushes, and lets a client resubscribe immediately when its subscription has changed', async () => {
  const { served, told, push, pushed, subscribe } = await telemetryBroker()
  expect(await push({ compressionType: 9 })).toBe('UNSUPPORTED_COMPRESSION_TYPE')
  expect(await push({ metrics: new Uint8Array(101) })).toBe('TELEMETRY_TOO_LARGE')
  await subscribe('all', { metrics: '*' })
  expect(await push()).toBe('UNKNOWN_SUBSCRIPTION_ID')
  expect((await served.send(getTelemetrySubscriptionsApi, told)).requestedMetrics).toEqual(['*'])
  expect(pushed).toEqual([])
})

it('does not advertise the APIs if client metrics have no receiver', async () => {
  const { apiKeys } = await (await ServedBroker.start('no telemetry')).send(apiVersionsApi, {}, { versionMax: 2 })
  expect(apiKeys.map(({ apiKey }) => apiKey).filter((key) => key > 70 && key < 75)).toEqual([74])
})
