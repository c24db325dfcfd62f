import { type Client, type Producer, type ProducerOptions, recoveryOf } from '@ottla/client'

let callerCount = 0

/** One Kafka login with its client. All requests with the same credentials share it, and the brokers judge what it may do. */
export class Caller {
  readonly id = ++callerCount
  readonly client: Client
  /** The header with which it logged in; `undefined` for the shared login. */
  readonly authorization: string | undefined
  /** Requests, streams and consumer instances that need the client. */
  useCount = 0
  lastUsedMs = 0
  readonly #producerOptions: ProducerOptions
  #producer: Producer | undefined

  constructor(client: Client, producerOptions: ProducerOptions, authorization?: string) {
    this.authorization = authorization
    this.client = client
    this.#producerOptions = producerOptions
  }

  /** Keeps the client open until the function that it returns is called. */
  hold(): () => void {
    this.useCount += 1
    return () => {
      this.useCount -= 1
      this.lastUsedMs = this.client.clock.monotonicMs()
    }
  }

  /** A producer that has failed for good is replaced, so that a right which is granted later takes effect. */
  async withProducer<T>(work: (producer: Producer) => Promise<T>): Promise<T> {
    this.#producer ??= this.client.producer(this.#producerOptions)
    const producer = this.#producer
    try {
      return await work(producer)
    } catch (error) {
      if (recoveryOf(error) === 'fatal' && this.#producer === producer) {
        this.#producer = undefined
        await producer.close({ timeoutMs: 0 })
      }
      throw error
    }
  }
}
