export interface StreamEvent {
  readonly name: 'record' | 'ready' | 'caught-up' | 'position' | 'gap' | 'end' | 'failure'
  /** The position at which the stream resumes after this event. */
  readonly id: string | undefined
  /** JSON on one line. */
  readonly data: string
}

/** The transport of a stream's events: server-sent events or a WebSocket. */
export interface Outlet {
  /** Sends events, and resolves when the connection has accepted them all or has closed. */
  send(events: readonly StreamEvent[]): Promise<void>
  /** Closes the connection after flushing the sent events. */
  end(): void
  /** Closes the connection immediately. */
  destroy(): void
}
