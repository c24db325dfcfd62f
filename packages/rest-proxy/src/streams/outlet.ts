export interface StreamEvent {
  readonly name: 'record' | 'ready' | 'caught-up' | 'position' | 'gap' | 'end' | 'failure'
  /** Where a stream resumes after this event. */
  readonly id: string | undefined
  /** JSON on one line. */
  readonly data: string
}

/** The connection that a stream's events leave by. */
export interface Outlet {
  /** Resolves when the connection has taken them all, or has ended. */
  send(events: readonly StreamEvent[]): Promise<void>
  /** Ends the connection after what was sent. */
  end(): void
  /** Ends it at once. */
  destroy(): void
}
