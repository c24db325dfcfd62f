export interface Order {
  readonly customer: string
  readonly prices: readonly number[]
}

/** The broker address: the first command-line argument, or a local broker. */
export const broker = process.argv[2] ?? '127.0.0.1:9092'
