import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onInterrupt } from './child-program.ts'

/** Creates a directory that the caller removes after use. If SIGINT or SIGTERM ends the process first, it is removed then. */
export function makeTemporaryFolder(prefix: string, parent = tmpdir()): string {
  const folder = mkdtempSync(join(parent, prefix))
  // The retries cover a killed process that is still writing.
  onInterrupt(() => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }))
  return folder
}
