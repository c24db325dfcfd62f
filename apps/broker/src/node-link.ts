import type { Monitored } from './monitoring/metrics-server.ts'

/**
 * The IPC messages between a broker process and the supervisor that started it. A broker started any other way has no
 * link.
 *
 * ```
 * broker -> supervisor   `ready`, with the broker's details; `metrics`, as a response
 * supervisor -> broker   `metrics`, as a request
 * ```
 */
export type FromBroker =
  | ({ readonly kind: 'ready' } & BrokerFacts)
  | { readonly kind: 'metrics'; readonly question: number; readonly text: string }

export interface Question {
  /**
   * The information that the supervisor requests from the broker; by default, its metrics. For any other subject, the
   * response is JSON.
   */
  readonly subject?: 'health' | 'syncHealth' | 'jolokia'
  readonly request?: unknown
}

export interface ToBroker extends Question {
  readonly kind: 'metrics'
  readonly question: number
}

export interface BrokerFacts {
  readonly clusterId: string
  /** The broker's client address as `host:port`, or `undefined` for a controller-only node. */
  readonly bootstrap: string | undefined
}

/**
 * The environment variable that marks a supervised broker. An IPC channel alone is not enough, since any parent process
 * may open one.
 */
export const LINKED = 'OTTLA_NODE_PROCESS'

export class NodeLink {
  static open(env: NodeJS.ProcessEnv = process.env): NodeLink | undefined {
    return env[LINKED] === undefined || process.send === undefined ? undefined : new NodeLink()
  }

  ready(facts: BrokerFacts): void {
    this.#send({ kind: 'ready', ...facts })
  }

  /** Responds to the supervisor's requests for metrics and health. */
  serveMetrics(monitored: Partial<Monitored>): void {
    const read = async ({ subject, request }: Question) =>
      subject === undefined ? monitored.metrics?.() : JSON.stringify(await monitored[subject]?.(request))
    process.on('message', ({ question, ...asked }: ToBroker) => {
      read(asked).then(
        (text = '') => this.#send({ kind: 'metrics', question, text }),
        () => this.#send({ kind: 'metrics', question, text: '' }),
      )
    })
  }

  /** Calls `callback` when the supervisor exits for any reason, so that its brokers do not outlive it. */
  onNodeEnded(callback: () => void): void {
    process.once('disconnect', callback)
  }

  #send(message: FromBroker): void {
    // Send errors are ignored: the supervisor may be exiting, which `onNodeEnded` reports.
    if (process.connected) process.send?.(message, undefined, undefined, () => {})
  }
}
