/**
 * A time interval. The start is inclusive. The end is exclusive for time windows, and inclusive for sliding and session
 * windows.
 */
export interface Window {
  /** The start of the window, in milliseconds since 1970. */
  readonly startMs: number
  /** The end of the window, in milliseconds since 1970. */
  readonly endMs: number
}

/** A key together with its window, as in the result of a windowed aggregate. */
export class Windowed<K> {
  /** The key of the records in the window. */
  readonly key: K
  /** The window's start and end. */
  readonly window: Window

  constructor(key: K, startMs: number, endMs: number) {
    this.key = key
    this.window = { startMs, endMs }
  }

  /** Formats the key as Kafka Streams does: `[key@start/end]`. */
  toString(): string {
    return `[${String(this.key)}@${this.window.startMs}/${this.window.endMs}]`
  }
}
