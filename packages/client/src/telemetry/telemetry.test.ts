import { World } from '@ottla/platform/simulated'
import { type MessageInput, uuidFromBytes } from '@ottla/protocol'
import { decompressSync } from '@ottla/protocol/compression'
import {
  type GetTelemetrySubscriptionsResponse,
  getTelemetrySubscriptionsApi,
  getTelemetrySubscriptionsRequest,
  metadataApi,
  type PushTelemetryRequest,
  pushTelemetryApi,
  pushTelemetryRequest,
} from '@ottla/protocol/messages'
import { describe, expect, it } from 'vitest'
import { Client } from '../client.ts'
import { ScriptedBroker } from '../testing/scripted-broker.ts'

const id = uuidFromBytes(new Uint8Array(16).fill(9))
const all = { clientInstanceId: id, subscriptionId: 7, pushIntervalMs: 60_000, telemetryMaxBytes: 1e6 }
const [zstd, none] = [4, 0]

interface Stage {
  readonly world: World
  readonly client: Client
  readonly asked: string[]
  readonly pushed: PushTelemetryRequest[]
}

/**
 * Runs a test against a broker that returns these subscriptions in order, repeating the last, and these errors for
 * pushes.
 */
async function play(
  subscriptions: readonly MessageInput<GetTelemetrySubscriptionsResponse>[],
  errorCodes: readonly number[],
  body: (stage: Stage) => Promise<void>,
): Promise<Omit<Stage, 'world' | 'client'>> {
  const world = new World(1)
  const telemetry: [number, number, number][] =
    subscriptions.length === 0
      ? []
      : [
          [71, 0, 0],
          [72, 0, 0],
        ]
  const broker = new ScriptedBroker({ versions: [[18, 0, 4], [3, 0, 12], ...telemetry] })
  const stage = { asked: [] as string[], pushed: [] as PushTelemetryRequest[] }
  const serve = async (): Promise<void> => {
    for (;;) {
      const request = await broker.next()
      const { apiKey } = request.header
      if (apiKey === metadataApi.key) {
        request.answer(metadataApi, { brokers: [{ nodeId: 1, host: 'broker', port: address.port }] })
      } else if (apiKey === getTelemetrySubscriptionsApi.key) {
        stage.asked.push(getTelemetrySubscriptionsRequest.read(request.body, 0).clientInstanceId)
        request.answer(getTelemetrySubscriptionsApi, subscriptions[stage.asked.length - 1] ?? subscriptions.at(-1)!)
      } else {
        stage.pushed.push(pushTelemetryRequest.read(request.body, 0))
        request.answer(pushTelemetryApi, { errorCode: errorCodes[stage.pushed.length - 1] ?? 0 })
      }
    }
  }
  let address = { host: 'broker', port: 0 }
  await world.run(async () => {
    address = await broker.listen(world.node('broker').platform.network, 'broker')
    void serve()
    const { platform } = world.node('client')
    const client = new Client({ bootstrapServers: `broker:${address.port}`, platform, metadataMaxAgeMs: 10_000 })
    client.producer()
    await client.cluster.refresh({ topics: [] })
    await body({ world, client, ...stage })
    await client.close()
  })
  return stage
}

/** Extracts the metric names from a push by scanning its bytes. */
function namesIn({ compressionType, metrics }: PushTelemetryRequest): string[] {
  const bytes = compressionType === none ? metrics : decompressSync('zstd', metrics, { limitBytes: 1e6 })
  return (
    Buffer.from(bytes)
      .toString('latin1')
      .match(/org\.apache\.kafka[.\w]+/g) ?? []
  )
}

describe('Telemetry', () => {
  it('pushes the requested metrics compressed at the requested interval, and once more on close', async () => {
    const wanted = {
      ...all,
      requestedMetrics: ['org.apache.kafka.producer.record.error.t'],
      acceptedCompressionTypes: [zstd],
    }
    const { asked, pushed } = await play([wanted], [], async ({ world, client }) => {
      await world.sleep(100_000)
      client.cluster.metrics.onRecordsFailed(3)
      await world.sleep(100_000)
      expect(client.clientInstanceId).toBe(id)
    })
    expect(asked).toEqual(['AAAAAAAAAAAAAAAAAAAAAA'])
    expect(pushed.length).toBeGreaterThanOrEqual(3)
    expect(pushed.map(({ terminating }) => terminating)).toEqual([...pushed.slice(1).map(() => false), true])
    expect(pushed.at(-1)).toMatchObject({ clientInstanceId: id, subscriptionId: 7, compressionType: zstd })
    expect(namesIn(pushed.at(-1)!)).toEqual(['org.apache.kafka.producer.record.error.total'])
  })

  it('fetches a changed subscription again, and avoids a codec that the broker rejects', async () => {
    const first = { ...all, requestedMetrics: ['*'], acceptedCompressionTypes: [zstd] }
    const second = { ...first, subscriptionId: 8 }
    const [changed, unsupported] = [117, 76]
    const { asked, pushed } = await play([first, second], [changed, unsupported], ({ world }) => world.sleep(290_000))
    expect(asked).toEqual(['AAAAAAAAAAAAAAAAAAAAAA', id, id])
    expect(pushed.slice(0, 3)).toMatchObject([
      { subscriptionId: 7, compressionType: zstd },
      { subscriptionId: 8, compressionType: zstd },
      { subscriptionId: 8, compressionType: none },
    ])
  })

  it('measures and pushes nothing if no metric is requested, and asks again later', async () => {
    const { asked, pushed } = await play([{ ...all, requestedMetrics: [] }], [], async ({ world, client }) => {
      await world.sleep(100_000)
      expect(client.cluster.metrics.isMeasuring).toBe(false)
    })
    expect(asked).toHaveLength(2)
    expect(pushed).toEqual([])
  })

  it('stops if a broker lacks telemetry or rejects it', async () => {
    expect((await play([], [], ({ world }) => world.sleep(1e6))).asked).toEqual([])
    const invalidRequest = 42
    const rejected = await play([{ errorCode: invalidRequest }], [], ({ world }) => world.sleep(1e6))
    expect(rejected.asked).toHaveLength(1)
  })
})
