import type { Environment } from '@ottla/app-kit/environment'
import type { Logger } from '@ottla/platform'

export interface Surroundings {
  readonly env: Environment
  readonly logger: Logger
  /** The root of the file system, for tests. */
  readonly root?: string
}
