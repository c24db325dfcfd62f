import { ToolError } from './tool-error.ts'

/** Prints that a command leaves out a check. If `CI` is set, it throws instead, because nobody reads a run that passed. */
export function reportSkip(reason: string): void {
  if (!['', '0', 'false'].includes(process.env.CI ?? '')) throw new ToolError(`a check cannot run in CI: ${reason}`)
  process.stdout.write(`skipped: ${reason}\n`)
}
