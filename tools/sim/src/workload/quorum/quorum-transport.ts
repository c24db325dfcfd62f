import type { Clock } from '@ottla/platform'
import { type ApiSpec, type MessageInput, Reader, Writer } from '@ottla/protocol'
import type { Peer, QuorumTransport } from '@ottla/raft'
import type { QuorumNetwork } from './quorum-network.ts'

/** A node that can receive quorum requests. */
export interface QuorumPeer {
  readonly id: number
  readonly isRunning: boolean
  /** Whether the node behaves like Kafka 3.9, which has no pre-vote. */
  readonly isOld: boolean
  /** Handles a request. The process may end before it responds. */
  answer<Request, Response>(api: ApiSpec<Request, Response>, request: Request): Promise<MessageInput<Response>>
}

const VOTE = 52

/** Carries encoded requests between quorum nodes. */
export class SimulatedTransport implements QuorumTransport {
  readonly #self: QuorumPeer
  readonly #network: QuorumNetwork
  readonly #clock: Clock
  readonly #peer: (port: number) => QuorumPeer

  constructor(self: QuorumPeer, network: QuorumNetwork, clock: Clock, peer: (port: number) => QuorumPeer) {
    this.#self = self
    this.#network = network
    this.#clock = clock
    this.#peer = peer
  }

  send<Request, Response>(
    to: Peer,
    api: ApiSpec<Request, Response>,
    request: MessageInput<Request>,
    timeoutMs: number,
  ): Promise<Response> {
    const self = this.#self
    const peer = this.#peer(to.port)
    const version = api.key === VOTE && (peer.isOld || self.isOld) ? 1 : api.latestStable
    return new Promise((resolve, reject) => {
      const message = copied(api.request, request, version)
      const timer = this.#clock.setTimer(timeoutMs, () => reject(new Error('no answer in time')))
      const fail = () => {
        timer.cancel()
        reject(new Error('refused'))
      }
      this.#network.carry(self.id, peer.id, () => {
        if (!peer.isRunning) {
          this.#network.carry(peer.id, self.id, fail)
          return
        }
        void peer.answer(api, message).then((answer) => {
          const response = copied(api.response, answer, version)
          this.#network.carry(peer.id, self.id, () => {
            timer.cancel()
            resolve(response)
          })
        })
      })
    })
  }
}

/** Encodes and decodes a message, so that the receiver sees only what is on the wire. */
function copied<Message>(codec: ApiSpec<Message, unknown>['request'], message: MessageInput<Message>, version: number) {
  const writer = new Writer()
  codec.write(writer, message, version)
  return codec.read(new Reader(writer.finish()), version)
}
