/** Describes how to run one broker implementation as a process. */
export interface BrokerProgram {
  /** The name in reports, such as `ottla` or `kafka 3.9.1`. */
  readonly name: string
  /** Default broker settings. Launch options override them. */
  readonly settings: Readonly<Record<string, string>>
  /** The number of ports that the broker needs. The first is for clients. */
  readonly portCount: number
  /** Prepares the directory before the first start, for example by formatting it. */
  prepare(place: BrokerPlace): Promise<void>
  command(place: BrokerPlace): BrokerCommand
}

export interface BrokerPlace {
  readonly folder: string
  readonly ports: readonly number[]
  readonly settings: Readonly<Record<string, string>>
}

export interface BrokerCommand {
  readonly file: string
  readonly args: readonly string[]
  readonly env?: NodeJS.ProcessEnv
}
