/** An HTTP server of an app, after its start. */
export interface RunningServer {
  readonly url: string
  stop(): Promise<void>
}
