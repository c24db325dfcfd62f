import type { Hosts } from './hosts.ts'
import type { Images } from './image.ts'

export interface RunContext {
  readonly images: Images
  readonly hosts: Hosts
  readonly say: (line: string) => void
}

/** A test that starts one deployment, checks it and stops it cleanly. Throws on any failure. */
export type Run = (context: RunContext) => Promise<void>
