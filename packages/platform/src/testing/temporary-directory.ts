import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** Creates a directory, and registers its removal with a hook such as vitest's `afterAll` or `onTestFinished`. */
export function temporaryDirectory(hook: (remove: () => void) => void): string {
  const directory = mkdtempSync(join(tmpdir(), 'ottla-test-'))
  hook(() => rmSync(directory, { recursive: true, force: true }))
  return directory
}
