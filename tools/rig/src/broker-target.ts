/** The address of a broker, which this process may or may not have started. */
export interface BrokerTarget {
  readonly name: string
  readonly host: string
  readonly port: number
  readonly bootstrap: string
}
