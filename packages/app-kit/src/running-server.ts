/** An HTTP server of an app, after its start. */
export interface RunningServer {
  readonly url: string
  /** Resolves with the cause if the server cannot go on. */
  readonly failed?: Promise<unknown>
  /** The server's own metrics, in the text format of Prometheus. */
  exposeMetrics?(): Promise<string>
  stop(): Promise<void>
}
