/** A running HTTP server of an app. */
export interface RunningServer {
  readonly url: string
  /** Resolves with the cause if the server fails fatally. */
  readonly failed?: Promise<unknown>
  /** Returns the server's own metrics in the Prometheus text format. */
  exposeMetrics?(): Promise<string>
  stop(): Promise<void>
}
