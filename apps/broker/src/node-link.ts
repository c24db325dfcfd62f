import type { Monitored } from './monitoring/metrics-server.ts'

/**
 * What the processes of a node and the one that has started them tell each other. A broker that was started otherwise has no link.
 *
 *   broker -> node   ready, with its facts; metrics, as the answer to a question
 *   node -> broker   metrics, as a question
 */
export type FromBroker =
  | ({ readonly kind: 'ready' } & BrokerFacts)
  | { readonly kind: 'metrics'; readonly question: number; readonly text: string }

export interface Question {
  /** By default the metrics. The text of the other answers is JSON. */
  readonly subject?: 'health' | 'syncHealth' | 'jolokia'
  readonly request?: unknown
}

export interface ToBroker extends Question {
  readonly kind: 'metrics'
  readonly question: number
}

export interface BrokerFacts {
  readonly clusterId: string
  /** Where clients reach it, as `host:port`; none for a controller alone. */
  readonly bootstrap: string | undefined
}

/** Set for the processes of a node: a channel alone may have been opened by any program that starts a broker. */
export const LINKED = 'OTTLA_NODE_PROCESS'

export class NodeLink {
  static open(env: NodeJS.ProcessEnv = process.env): NodeLink | undefined {
    return env[LINKED] === undefined || process.send === undefined ? undefined : new NodeLink()
  }

  ready(facts: BrokerFacts): void {
    this.#tell({ kind: 'ready', ...facts })
  }

  /** Answers whenever the node asks for the metrics of this process. */
  serveMetrics(monitored: Monitored): void {
    const read = async ({ subject, request }: Question) =>
      subject === undefined ? monitored.metrics() : JSON.stringify(await monitored[subject](request))
    process.on('message', ({ question, ...asked }: ToBroker) => {
      read(asked).then(
        (text) => this.#tell({ kind: 'metrics', question, text }),
        () => this.#tell({ kind: 'metrics', question, text: '' }),
      )
    })
  }

  /** However the node has ended: its processes do not outlive it. */
  onNodeEnded(callback: () => void): void {
    process.once('disconnect', callback)
  }

  #tell(message: FromBroker): void {
    // The node may end at this very moment, which `onNodeEnded` tells.
    if (process.connected) process.send?.(message, undefined, undefined, () => {})
  }
}
