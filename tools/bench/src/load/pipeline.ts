import { type ApiSpec, decodeResponse, encodeRequest, KafkaError, type MessageInput } from '@ottla/protocol'
import type { BrokerTarget } from '@ottla/rig'
import { ReplayConnection } from './replay-connection.ts'

const client = { correlationId: 1, clientId: 'bench' }

/** A pipelined connection that passes each response to the caller of its request. */
export class Pipeline {
  readonly #connection: ReplayConnection
  readonly #waiting: ((frame: Uint8Array) => void)[] = []

  static async open(target: BrokerTarget): Promise<Pipeline> {
    let pipeline: Pipeline | undefined
    const connection = await ReplayConnection.open(target, (frame) => pipeline!.#waiting.shift()!(frame))
    pipeline = new Pipeline(connection)
    return pipeline
  }

  private constructor(connection: ReplayConnection) {
    this.#connection = connection
  }

  get failed(): Promise<never> {
    return this.#connection.failed
  }

  /** Sends a prebuilt request. The response frame is valid only during `onAnswer`. */
  send(chunks: readonly Uint8Array[], onAnswer: (frame: Uint8Array) => void): void {
    this.#waiting.push(onAnswer)
    this.#connection.send(chunks)
  }

  ask<Req, Res>(api: ApiSpec<Req, Res>, version: number, request: MessageInput<Req>): Promise<Res> {
    const answer = new Promise<Res>((resolve, reject) => {
      this.send(encodeRequest(api, version, client, request), (frame) => {
        try {
          // Copy the frame, because the receive buffer is reused.
          resolve(decodeResponse(api, version, frame.slice()))
        } catch (error) {
          reject(error)
        }
      })
    })
    return Promise.race([answer, this.failed])
  }

  close(): void {
    this.#connection.close()
  }
}

/** Encodes a request once, for repeated sending. */
export function framed<Req, Res>(api: ApiSpec<Req, Res>, version: number, request: MessageInput<Req>): Uint8Array[] {
  return encodeRequest(api, version, client, request)
}

export function throwIfFailed(errorCode: number, what: string): void {
  const error = KafkaError.fromCode(errorCode, what)
  if (error !== undefined) throw error
}

/** Retries while the response has a transient error, such as a loading coordinator or a topic being created. */
export async function untilServed<T>(ask: () => Promise<T>, errorCode: (answer: T) => number): Promise<T> {
  for (;;) {
    const answer = await ask()
    const error = KafkaError.fromCode(errorCode(answer))
    if (error === undefined) return answer
    if (!error.retriable) throw error
  }
}
