import { request as httpRequest, type IncomingHttpHeaders } from 'node:http'
import { type DiskBroker, type DiskBrokerOptions, startDiskBroker } from '@ottla/broker/testing'
import { type Client, connect } from '@ottla/client'
import { RestServer, type RestServerOptions } from '../server.ts'

export interface Asked {
  /** JSON text, bytes, or a value for `JSON.stringify`. */
  readonly body?: unknown
  readonly headers?: Readonly<Record<string, string>>
}

export interface Answered {
  readonly status: number
  readonly headers: IncomingHttpHeaders
  readonly text: string
  // biome-ignore lint/suspicious/noExplicitAny: each test knows the answer that it expects
  readonly json: any
}

/** A proxy on a free port, with methods that send requests to it. */
export class TestProxy {
  readonly server: RestServer
  readonly url: string

  static async start({ bootstrap, platform }: TestKafka, options: Partial<RestServerOptions> = {}): Promise<TestProxy> {
    const client = { 'bootstrap.servers': bootstrap, ...options.client }
    return new TestProxy(
      await RestServer.start({ listener: { host: '127.0.0.1', port: 0 }, platform, ...options, client }),
    )
  }

  private constructor(server: RestServer) {
    this.server = server
    this.url = `http://127.0.0.1:${server.listener.port}`
  }

  /**
   * Sends a request; `line` is a method and a path. It avoids `fetch`, which allows neither a body with GET nor a
   * custom `Host`.
   */
  ask(line: string, { body, headers }: Asked = {}): Promise<Answered> {
    const [method, path] = line.split(' ')
    const isRaw = body === undefined || typeof body === 'string' || Buffer.isBuffer(body)
    const sent = isRaw ? body : JSON.stringify(body)
    const ofBody = sent && { 'content-type': 'application/json', 'content-length': Buffer.byteLength(sent) }
    return new Promise((resolve, reject) => {
      const url = path!.startsWith('http') ? path! : this.url + path
      const request = httpRequest(url, { method, headers: { ...ofBody, ...headers }, agent: false }, (response) => {
        response.toArray().then((chunks) => {
          const text = Buffer.concat(chunks).toString()
          resolve({
            status: response.statusCode!,
            headers: response.headers,
            text,
            get json() {
              return JSON.parse(text)
            },
          })
        }, reject)
      })
      request.on('error', reject).end(sent)
    })
  }

  stop(): Promise<void> {
    return this.server.stop()
  }
}

export interface TestKafka extends Pick<DiskBroker, 'bootstrap' | 'platform' | 'stop'> {
  /** Reaches the broker without the proxy. */
  readonly client: Client
}

export async function startKafka(
  options: DiskBrokerOptions = {},
  login: Parameters<typeof connect>[0] = {},
): Promise<TestKafka> {
  const settings = { 'group.initial.rebalance.delay.ms': '0', 'offsets.topic.num.partitions': '1', ...options.settings }
  const { bootstrap, platform, stop } = await startDiskBroker({ ...options, settings })
  const client = await connect({ bootstrapServers: bootstrap, platform, ...login })
  return { bootstrap, platform, client, stop: () => client.close().then(stop) }
}

/** Returns the keys and values in a partition as strings. */
export async function storedIn({ client }: TestKafka, topic: string, partition = 0): Promise<(string | null)[][]> {
  const stored: (string | null)[][] = []
  for await (const { key, value } of client.read({ topic, partition, from: 'earliest', until: 'end' })) {
    stored.push([key, value].map((bytes) => bytes && Buffer.from(bytes).toString()))
  }
  return stored
}

export function ofFormat(format: string): Record<string, string> {
  return { 'content-type': `application/vnd.kafka.${format}.v2+json` }
}
