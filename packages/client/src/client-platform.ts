import type { Clock, Disk, Logger, Network, Random } from '@ottla/platform'

/** The clock, network and randomness that a client runs on. Tests can pass a simulated platform. */
export interface ClientPlatform {
  /** The source of the time and of timers. A simulation can replace it. */
  readonly clock: Clock
  /** Opens connections. A simulation can replace it. */
  readonly network: Network
  /** The source of random numbers. A simulation can replace it. */
  readonly random: Random
  /** Receives the log messages. */
  readonly logger?: Logger
  /** Whether the process may be frozen, like a serverless function. Connections are then probed after a silence. */
  readonly mayFreeze?: boolean
  /** Whether `network` encrypts its connections itself. It affects only the advice in error messages. */
  readonly isEncrypted?: boolean
  /** Reads the files that settings such as `ssl.truststore.location` name. */
  readonly disk?: Pick<Disk, 'readFile' | 'stat'>
}
