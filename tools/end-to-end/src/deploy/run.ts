import type { Hosts } from './hosts.ts'
import type { Images } from './image.ts'

export interface RunContext {
  readonly images: Images
  readonly hosts: Hosts
  readonly say: (line: string) => void
}

/** One deployment, from its start to its clean stop. Throws if anything is wrong. */
export type Run = (context: RunContext) => Promise<void>
