import { SimulatedBroker } from '@ottla/broker/testing'
import { Client, type ClientOptions, type ClientPlatform, succeeded } from '@ottla/client'
import type { LogFields } from '@ottla/platform'
import { World } from '@ottla/platform/simulated'

export interface SentRequest {
  readonly api: string
  readonly atMs: number
  // biome-ignore lint/suspicious/noExplicitAny: a request of any API
  readonly request: any
}

/** A test fixture with a real broker and clients in simulated time. It records the clients' requests and logs. */
export class Stage {
  readonly world: World
  readonly broker: SimulatedBroker
  readonly warnings: { readonly message: string; readonly fields: LogFields }[] = []
  /** Called when a request has been sent. */
  onSent: (request: SentRequest) => void = () => undefined
  readonly #requests: SentRequest[] = []
  #clientCount = 0

  constructor(world: World, broker: SimulatedBroker) {
    this.world = world
    this.broker = broker
  }

  get options(): ClientOptions & { readonly platform: ClientPlatform } {
    this.#clientCount += 1
    const warn = (fields: LogFields, message: string) => void this.warnings.push({ message, fields })
    const ignore = () => undefined
    return {
      bootstrapServers: 'broker:9092',
      platform: this.world.node(`client ${this.#clientCount}`).platform,
      logger: { error: warn, warn, info: ignore, debug: ignore },
      openTelemetry: false,
      observer: {
        onSent: ({ api, request }) => {
          const sent = { api: api.name, request, atMs: this.world.nowMs }
          this.#requests.push(sent)
          this.onSent(sent)
        },
        onAnswered: ignore,
        onTimedOut: ignore,
      },
    }
  }

  get messages(): string[] {
    return this.warnings.map(({ message }) => message)
  }

  client(options: Omit<ClientOptions, 'platform'> = {}): Client {
    return new Client({ ...this.options, ...options })
  }

  sent(api: string): SentRequest[] {
    return this.#requests.filter((one) => one.api === api)
  }

  /** Cuts off a client, of which the first has the number 1. */
  async cutOff(clientNumber: number, durationMs: number): Promise<void> {
    this.world.network.isolate(`client ${clientNumber}`)
    await this.world.sleep(durationMs)
    this.world.network.heal()
  }

  /** Waits for a condition and returns the elapsed simulated time. Throws after `limitMs`. */
  async until(isDone: () => boolean | Promise<boolean>, limitMs = 20_000): Promise<number> {
    const startMs = this.world.nowMs
    while (!(await isDone())) {
      if (this.world.nowMs - startMs > limitMs) throw new Error(`timed out after ${limitMs} ms: ${isDone}`)
      await this.world.sleep(20)
    }
    return this.world.nowMs - startMs
  }
}

const brokerSettings = {
  'group.initial.rebalance.delay.ms': '0',
  'share.coordinator.state.topic.num.partitions': '1',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
}

/** Runs `body` with a broker that has the topics `a`, with one partition, and `b`, with two. */
export async function play(body: (stage: Stage, client: Client) => Promise<void>, seed = 1): Promise<void> {
  const world = new World(seed)
  const broker = await SimulatedBroker.prepare(world, {
    settings: brokerSettings,
    telemetry: { clientMetrics: () => undefined },
  })
  await world.run(async () => {
    await broker.start()
    const stage = new Stage(world, broker)
    const client = stage.client()
    succeeded(await client.admin.topics.create([{ name: 'a', partitions: 1 }]))
    succeeded(await client.admin.topics.create([{ name: 'b', partitions: 2 }]))
    await body(stage, client)
  })
}

/** Reads a partition up to its end. */
export async function readAll(client: Client, topic: string, isolation?: 'read-committed') {
  const records = []
  const options = { topic, partition: 0, from: 'earliest', until: 'end', includeOrigin: true } as const
  for await (const record of client.read({ ...options, ...(isolation && { isolation }) })) records.push(record)
  return records
}
