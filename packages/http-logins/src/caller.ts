import { type Client, type Producer, type ProducerOptions, recoveryOf } from '@ottla/client'

let callerCount = 0

/**
 * One Kafka login and its client, shared by all requests with the same credentials. The brokers enforce its
 * permissions.
 */
export class Caller {
  readonly id = ++callerCount
  readonly client: Client
  /** The caller's `Authorization` header, or `undefined` for the shared login. */
  readonly authorization: string | undefined
  /** The number of requests, streams and consumer instances that are using the client. */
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

  /**
   * Runs `work` with the caller's producer. After a fatal error the producer is replaced, so that an ACL granted later
   * takes effect.
   */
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
